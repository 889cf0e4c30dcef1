"""Needs the package torchmonarch."""
from monarch.actor import Actor, endpoint, this_host

import calls


class Echo(Actor):
    @endpoint
    def echo(self, data):
        return data


if __name__ == "__main__":
    actors = this_host().spawn_procs(per_host={"slot": 4}).spawn("echo", Echo)
    calls.measure(lambda data: list(actors.echo.call(data).get().values()))
