"""Trains a small network on several processes, each with its share of the data.

After each epoch, rank 0 saves a checkpoint. After a restart, training resumes from it.
"""

import argparse
import os

import torch
import torch.distributed as dist
from torch import nn
from torch.nn.parallel import DistributedDataParallel
from torch.utils.data import DataLoader, DistributedSampler, TensorDataset


def make_data(samples=4096):
    inputs = torch.rand(samples, 2) * 4 - 2
    targets = torch.sin(inputs[:, :1]) * torch.cos(inputs[:, 1:])
    return TensorDataset(inputs, targets)


def save(path, **state):
    """Replaces the checkpoint atomically, so that no reader sees a partial file."""
    part = path + ".part"
    torch.save(state, part)
    os.replace(part, path)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--epochs", type=int, default=10)
    parser.add_argument("--checkpoint", default="checkpoint.pt")
    args = parser.parse_args()

    dist.init_process_group("gloo")
    rank = dist.get_rank()
    torch.manual_seed(17)  # all ranks create the same data and weights

    data = make_data()
    sampler = DistributedSampler(data)
    batches = DataLoader(data, batch_size=32, sampler=sampler)
    network = nn.Sequential(nn.Linear(2, 32), nn.Tanh(), nn.Linear(32, 1))
    model = DistributedDataParallel(network)
    optimizer = torch.optim.SGD(model.parameters(), lr=0.05, momentum=0.9)
    loss_of = nn.MSELoss()

    first_epoch = 1
    if os.path.exists(args.checkpoint):
        checkpoint = torch.load(args.checkpoint)
        network.load_state_dict(checkpoint["network"])
        optimizer.load_state_dict(checkpoint["optimizer"])
        first_epoch = checkpoint["epoch"] + 1
        print(f"resuming after epoch {checkpoint['epoch']}", flush=True)

    for epoch in range(first_epoch, args.epochs + 1):
        sampler.set_epoch(epoch)  # reshuffles the data
        total = torch.zeros(1)
        for inputs, targets in batches:
            optimizer.zero_grad()
            loss = loss_of(model(inputs), targets)
            loss.backward()  # averages the gradients of all ranks
            optimizer.step()
            total += loss.detach()
        dist.all_reduce(total)
        if rank == 0:
            mean = total.item() / len(batches) / dist.get_world_size()
            print(f"epoch {epoch}: loss {mean:.6f}", flush=True)
            save(
                args.checkpoint,
                epoch=epoch,
                network=network.state_dict(),
                optimizer=optimizer.state_dict(),
            )

    dist.destroy_process_group()


if __name__ == "__main__":
    main()
