"""Measures the all-reduce of Gloo. Needs PyTorch, and runs as four ranks."""
import torch
import torch.distributed as distributed

import calls

torch.set_num_threads(1)
distributed.init_process_group("gloo")
for row, length, times in (("SMALL", 2, 500), ("MEDIUM", 25_000, 200), ("LARGE", 6_250_000, 15)):
    millis = calls.median(distributed.all_reduce, torch.zeros(length), times)
    if distributed.get_rank() == 0:
        print(f"{row}_REDUCTION {millis}", flush=True)
distributed.barrier()
distributed.destroy_process_group()
