# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""The largest numbers, answers and batches that the manual allows."""
from expectations import expect, until
from misbehaviour import fail_calls, keep_in, slow
from registry import offline, scripted
from scripted_agents import Request, ScriptedAgents
from stage import Stage

#: The 64-bit hashes of some keys, as PROTOCOL.md defines them.
HASHES = {
    "default": 0xf109ada1b3dd278e,
    "a": 0x02c0bdbf481420f8,
    "customer-4711": 0x118a1af9eb0af3bd,
    "orders/2027-01-04T18:45:04Z": 0x231b679b0987402e,
    "müller@example.com": 0xa5e718162a0b02ef,
    "東京-🙂": 0x635797ebaa185ad9,
}


@scripted()
async def the_largest_token_stays_exact(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    job = (await agents.driver()).job("shards", "clicks", 4096)
    hold = await agents.hold(job)
    hold.grants[4095] = 2**53 - 1
    await job.started()
    hold.asked.add(4095)
    await until(lambda: not hold.grants, "the shard is released with its token")


@scripted(is_large=True)
async def all_of_4096_shards_are_released_at_once(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.again_ms = 500
    driver = await agents.driver()
    for count in (4096, 1024):  # the releases of two workers do not fit into one request either
        agents.shards_at_join = count
        await driver.job("shards", f"clicks-{count}", count, lingers=True).started(count)
    # Both workers' calls pile up behind this `end`, and fail together until all work has returned.
    lock, works = driver.job("lock", "report"), sorted(stage.works(), key=lambda work: work.shard)
    agents.script(slow(2), when=lambda call: call.is_end, times=1)
    agents.script(slow(0.4, fail_calls()), when=lambda call: call.released)
    (await lock.started()).finish()
    await until((await agents.hold(lock)).ends, "the lock is released")
    for work in works:
        work.finish()
    await works[-1].check()
    before = len(agents.requests)
    await until(lambda: sum(bool(one.calls[0].released) for one in agents.requests[before:]) > 2,
                "the releases are repeated")
    agents.heal()
    await until(lambda: not any(hold.grants for hold in agents.holds if not hold.ended),
                "all shards are released")


@scripted("batches")
async def many_holds_share_their_requests(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    agents.again_ms = 1000
    driver = await agents.driver()
    # The joins pile up behind the first. Long names reach 64 KiB, and short ones 256 calls.
    agents.script(slow(1), times=1)
    jobs = [driver.job("lock", f"orders/{number}".ljust(128 if number < 600 else 0, "x"))
            for number in range(1200)]
    for job in jobs:
        await job.started()
    before = len(agents.requests)
    # It does not wait for a client that is already far above the limit of requests.
    await until(lambda: sum(len(one.calls) for one in agents.requests[before:]) >= len(jobs) or
                len(agents.requests) - before > len(jobs) / 5, "the locks are renewed")
    sizes = [len(request.calls) for request in agents.requests[before:]]
    expect(sum(sizes) > 10 * len(sizes), f"{sum(sizes)} renewals have taken {len(sizes)} requests")


@scripted("batches")
async def no_renewal_waits_for_a_join_or_a_release(stage: Stage) -> None:
    agents = await ScriptedAgents.start(stage)
    driver = await agents.driver()
    leader, finished = driver.job("lead", "scheduler"), driver.job("lock", "report")
    await leader.started()
    work, hold = await finished.started(), await agents.hold(leader)
    kept: list[Request] = []
    agents.script(keep_in(kept), when=lambda call: call.is_end or not call.fields.get("ticket"))
    work.finish()
    driver.job("lock", "export")
    await until(lambda: any(call.hold is hold for one in kept for call in one.calls) or
                (sum(one.exchange.is_open for one in kept) > 1 and hold.calls[-1].is_renewed and
                 hold.calls[-1].arrived > kept[-1].calls[0].arrived),
                "a renewal is answered while a join and an `end` are open")
    expect(all(call.hold is not hold for one in kept for call in one.calls),
           "a renewal shares its request with a join or an `end`")


@offline("shard-of")
async def a_key_has_the_same_shard_in_every_language(stage: Stage) -> None:
    driver = await (await ScriptedAgents.start(stage)).driver()
    for key, value in HASHES.items():
        for count in (1, 7, 64, 4095):
            shard = await driver.ask("shard-of", key, count)
            expect(shard == str(value % count),
                   f"of {count} shards, {key} belongs to {value % count}, not {shard}")
