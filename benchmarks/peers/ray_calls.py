"""Needs the package ray."""
import os

os.environ["RAY_USAGE_STATS_ENABLED"] = "0"

import ray

import calls


@ray.remote
class Echo:
    def echo(self, data):
        return data


def call(data):
    argument = ray.put(data) if len(data) > 1000 else data
    ray.get([actor.echo.remote(argument) for actor in actors])


ray.init(num_cpus=4, include_dashboard=False, _node_ip_address="127.0.0.1", object_store_memory=10**9)
actors = [Echo.remote() for _ in range(4)]
calls.measure(call)
