# SPDX-FileCopyrightText: The rollcall authors
# SPDX-License-Identifier: Apache-2.0
"""Plants one breach after another in a copy of the reference client. A case must catch each.

The reference client passes every case unchanged, so no case fails whatever it is given.
"""
import os
import pathlib
import shlex
import shutil
import sys
import tempfile
import unittest

import run
from registry import CASES
from stage import Options

HERE = pathlib.Path(__file__).resolve().parent
AGENT = os.environ.get("PROGRAM_UNDER_TEST") or str(HERE.parents[1] / "build/dev/rollcall")
#: Most of the time, a case waits.
JOBS = 10

# Each edit is a text that the reference client has once, and what replaces it.
ID = "self._id = str(uuid.uuid4())"
ON_FAILURE = "                self._on_failure(answer)\n"
DEADLINE = 'self._deadline = sent.plus(answer["valid_ms"] / 1000)'
HAS_EXPIRED = "if self._running and self._clock.seconds_until(self._deadline) <= 0:"
MIN_OF_CLOCKS = "min(moment.monotonic - now.monotonic, moment.wall - now.wall)"
END = "        while isinstance(answer := "
MAY_START = "may_start = not is_over and self._clock.seconds_until(self._deadline) > 0"
WAKE_AFTER_WORK = "        self._wake.set()  # (5)\n"
WORKING = "working = {(shard, lease.token) for shard, lease in self._running.items()}"
WANTS_WITNESS = "self._wants_witness = os.getpid() == 1"
LANE = 'lane = "releases" if is_release else "renewals" if "ticket" in call else "joins"'
REFUSED = 'if verdict == "refused" or (verdict == "tried all" and self._is_trying()):'

NEVER_EXPIRES = [(HAS_EXPIRED, "if False:")]
FORGETS_AN_EXPIRY = [(HAS_EXPIRED, "self._has_expired = False\n        " + HAS_EXPIRED),
                     ("            if self.is_over():  # (3)\n                break\n", "")]
CHECKS_NO_CLOCK = [("not self.hold.is_over()", "not self.hold._has_expired")]
RELEASES_EARLY = [(WORKING, "working = {(shard, lease.token) for shard, lease in "
                            "self._running.items() if not lease.stop.is_set()}")]
SKIPS_NO_AGENT = [("json.dumps(call), tried,", "json.dumps(call), (),")]
NEVER_MOVES_ON = [*SKIPS_NO_AGENT, ("self.agents.rotate(-1)", "pass")]
KNOWS_NO_CONFLICT = [(", 409: errors.Conflict}", "}")]
NO_BATCHES = [("CALLS_MAX = 256", "CALLS_MAX = 1")]
NARROW_TOKENS = [('{grant["shard"]: grant for grant in answer["grants"]}',
                  '{g["shard"]: g | {"token": g["token"] % 2**32} for g in answer["grants"]}')]

#: The case, a part of what it must say, and the edits.
BREACHES = [
    ("rule1/ids-are-random", "too alike",
     [(ID, 'self._id = f"worker-{__import__(\'os\').getpid()}"')]),
    ("rule1/a-lost-join-is-repeated-with-its-id-at-the-next-agent", "another id",
     [(ON_FAILURE, ON_FAILURE + "                self._has_ended = not self._ticket\n")]),
    ("rule1/a-lost-join-is-repeated-with-its-id-at-the-next-agent", "rule 1: .* lacks its job's",
     [('{"member": member}', '{"member": None if self._failures else member}')]),
    ("rule1/the-latest-ticket-is-sent-back", "rule 1: .* not sent the ticket of its latest",
     [('self._ticket = answer["ticket"]',
       'self._ticket = self._ticket if self._released() else answer["ticket"]')]),
    ("rule1/the-latest-ticket-is-sent-back", "do not carry the ticket",
     [('self._ticket = answer["ticket"]', 'self._ticket = self._ticket or answer["ticket"]')]),
    ("rule1/the-latest-ticket-is-sent-back", "rule 1: .* which it was not given",
     [('self._ticket = answer["ticket"]', 'self._ticket = answer["ticket"][:8]')]),
    ("rule1/renewals-go-on-after-every-kind-of-failure", "is renewed after",
     [("(OSError, EOFError, ValueError,", "(OSError, EOFError,")]),
    ("rule1/one-call-is-open-at-a-time", "rule 1: .* two calls open",
     [(WAKE_AFTER_WORK, "        asyncio.ensure_future(self._session.send(self._call()))\n")]),
    ("rule1/half-an-answer-times-out", "gives up half an answer",
     [("    body = json.loads(await connection.body())",  # moves it out of the timeout
       "body = json.loads(await connection.body())")]),
    ("rule1/the-timeout-leaves-time-for-every-agent", "the timeout is 2.0 s",
     [("max(4, 2 * len(self.agents))", "4")]),
    ("rule1/holds-that-fail-in-turn-each-reach-every-agent", "keeps calling", SKIPS_NO_AGENT),
    ("rule1/a-failed-call-is-repeated-after-a-pause", "not 250 ms apart",
     [("RETRY_SECONDS = 0.25", "RETRY_SECONDS = 0")]),

    ("rule2/a-slow-answer-counts-from-its-sending", "rule 2: a check .* after its deadline",
     [(DEADLINE, DEADLINE.replace("sent", "self._clock.now()"))]),
    ("rule2/a-slow-answer-to-a-release-counts-from-its-sending", "rule 2: a check",
     [(DEADLINE, "sent = self._clock.now() if self._released() else sent\n        " + DEADLINE)]),
    ("rule2/no-failure-moves-the-deadline", "rule 2: a check .* after its deadline",
     [(ON_FAILURE, ON_FAILURE + "                if 'unknown' in str(answer.error):\n"
                                "                    self._deadline = sent.plus(3)\n")]),
    ("rule2/no-failure-moves-the-deadline", "rule 2: a check of the work on .*-cancelled",
     [(HAS_EXPIRED, HAS_EXPIRED.replace("if", "if not self._is_stopping and"))]),
    ("rule2/work-stops-in-time-when-all-agents-refuse-it", "rule 2: a check",
     [("self.error, self._has_ended = failed.error, True",
       "self._deadline = self._deadline.plus(60)")]),
    ("rule2/the-first-check-after-a-pause-fails", "rule 2: a check of the work on shards",
     [("not self.hold.is_over()",
       "not (self.hold._has_expired if self.hold._terms.shards else self.hold.is_over())")]),
    ("rule2/the-first-check-after-a-pause-fails", "with ok, not lost",
     [("True, not lease.is_held(), True", "True, self._has_ended, True")]),
    ("rule2/the-first-check-after-a-pause-fails", "rule 2: a check .* after its deadline",
     CHECKS_NO_CLOCK),
    ("rule2/a-grant-that-arrives-after-its-deadline-is-not-started",
     "rule 2: .* started after its deadline", [(MAY_START, "may_start = not is_over")]),
    ("rule2/a-lease-runs-out-while-the-host-sleeps", "had slept too long",
     [(MIN_OF_CLOCKS, "moment.monotonic - now.monotonic")]),
    ("rule2/setting-the-clock-back-extends-no-lease", "rule 2: a check .* after its deadline",
     [(MIN_OF_CLOCKS, "moment.wall - now.wall")]),

    ("rule3/ended-stops-the-work-and-the-next-hold-has-a-new-id", "rule 1: .* used again",
     [(ID, 'self._id = session.__dict__.setdefault("id", str(uuid.uuid4()))')]),
    ("rule3/ended-stops-the-work-and-the-next-hold-has-a-new-id", "passed after the hold was lost",
     [("return not self.is_revoked and not self.hold.is_over()",
       "return self.hold.is_over() == self.hold._has_ended")]),
    ("rule3/a-waiter-that-is-ended-joins-again", "ended instead of working",
     [("self._hold(terms, work)).has_worked:", "self._hold(terms, work)):")]),
    ("rule3/a-worker-that-is-ended-stops-every-shard-and-joins-again", "instead of working: ok",
     [("        while True:\n            await self._hold(",
       "        if True:\n            await self._hold(")]),
    ("rule3/a-late-answer-revives-nothing", "rule 3: a late answer has revived",
     FORGETS_AN_EXPIRY),
    ("rule3/work-that-hangs-after-an-expiry-blocks-nobody", "goes on calling",
     [("        await asyncio.gather(*self._tasks)", "        while self._running:\n"
       "            await self._session.send(self._call())\n"
       "            await asyncio.sleep(0.1)")]),
    ("rule3/work-that-hangs-after-an-expiry-blocks-nobody", "lacks `lapsed`",
     [('"lapsed": self._has_expired', '"lapsed": False')]),
    ("rule3/a-waiter-keeps-its-place-during-an-outage", "given up its place",
     [(HAS_EXPIRED, HAS_EXPIRED.replace("_running", "_ticket"))]),

    ("rule4/a-grant-that-is-listed-again-stays-stopped", "rule 4: .* started twice",
     [(WAKE_AFTER_WORK, WAKE_AFTER_WORK + "        del self._taken[lease.shard]\n")]),
    ("rule4/only-the-work-that-is-asked-for-stops", "although not asked",
     [('is_unlisted or grant.get("asked"):',
       'any(one.get("asked") for one in self._grants.values()):')]),
    ("rule4/a-grant-that-is-no-longer-listed-is-lost", "no longer listed",
     [('grant.get("token") != lease.token', 'grant.get("token", lease.token) != lease.token')]),
    ("rule4/a-new-token-waits-for-the-earlier-work", "rule 4: .* before the shard's earlier work",
     [("elif may_start and shard not in self._running:", "elif may_start:")]),

    ("rule5/end-follows-the-work-and-is-repeated", "rule 5: `end` was sent before",
     [("(self._running or not self._is_stopping)", "not self._is_stopping"),
      ("        await asyncio.gather(*self._tasks)", "        pass")]),
    ("rule5/end-follows-the-work-and-is-repeated", "is renewed while its work is stopping",
     [("(self._running or not self._is_stopping)", "not self._is_stopping")]),
    ("rule5/end-follows-the-work-and-is-repeated", "an `end` of .* is confirmed",
     [('if self._note(answer) == "refused":', "if True:")]),
    ("rule5/released-follows-the-work-at-once-and-is-repeated",
     "rule 5: `released` was sent before", RELEASES_EARLY),
    ("rule5/released-follows-the-work-at-once-and-is-repeated", "rule 5: .* unconfirmed",
     [(ON_FAILURE, ON_FAILURE + "                self._grants = {}\n")]),
    ("rule5/released-follows-the-work-at-once-and-is-repeated", "long before `again_ms`",
     [(WAKE_AFTER_WORK, "")]),
    ("rule5/an-end-that-finds-no-lease-is-a-loss", "with ok, not lost",
     [("self.was_lost |= not is_repeat and", "self.was_lost |= False and")]),
    ("rule5/an-end-whose-answer-was-lost-is-no-loss", "with lost, not ok",
     [("self.was_lost |= not is_repeat and", "self.was_lost |="),
      ("await asyncio.wait([end], timeout=END_SECONDS)", "await end")]),
    ("rule5/a-grant-that-is-asked-for-before-its-start-is-released", "the shard is released",
     [('or self._is_stopping:\n                self._taken[shard] = grant["token"]',
       "or self._is_stopping:\n                pass")]),
    ("rule5/work-that-fails-is-released", "an `end` of .* is confirmed",
     [("        end = asyncio.create_task(hold.end())",
       "        if hold.error:\n            raise hold.error\n"
       "        end = asyncio.create_task(hold.end())")]),
    ("rule5/a-check-fails-after-the-release", "after it was given up",
     [("        lease.is_revoked = True\n", "")]),
    ("rule5/a-join-that-is-cancelled-is-ended", "an `end` of .* is confirmed",
     [(END, "        if not self._ticket:\n            return\n" + END)]),
    ("rule5/a-worker-that-is-stopping-hands-over-shard-by-shard", "lack `drain`",
     [('"drain": self._is_stopping and terms.shards > 0', '"drain": False')]),

    ("bell/a-waiter-hears-of-its-turn", "the bell causes a call",
     [('event == "bell"', 'event == "ring"')]),
    ("bell/the-holder-of-a-free-lock-hears-of-its-drain", "the bell causes a call",
     [('event == "bell"', 'event == "ring"')]),
    ("bell/a-ring-during-a-call-causes-another", "work number 1 on report starts",
     [("self._wake.clear()", "self._wake.clear(); had_bell = self._session._bell_id"),
      ("self._on_renewal(sent, answer)",
       "had_bell and self._wake.clear(); self._on_renewal(sent, answer)")]),
    ("bell/a-bell-that-is-closed-or-unknown-is-opened-again", "names a bell that is open",
     [('body.get("unknown_bell")', "False")]),
    ("bell/the-bell-moves-to-the-next-agent", "names a bell that is open",
     [("self._reopen_bell(0)", "self._bell_id = None")]),
    ("bell/work-goes-on-without-a-bell", "without a pause",
     [("BELL_RETRY_SECONDS = 1", "BELL_RETRY_SECONDS = 0")]),
    ("bell/a-flood-of-rings-gives-no-right-to-work", "rule 4: no answer has granted",
     [("Listener(self._terms.ttl, self._wake.set)", "Listener(self._terms.ttl, lambda: ("
       'self._wake.set(), self._grants.setdefault(0, {"token": 1}), self._update_work()))')]),

    ("clusters/no-call-is-served-by-another-cluster", "without the client's id",
     [("if cluster else []", "if False else []")]),
    ("clusters/no-call-is-served-by-another-cluster", "without the client's id",
     [("if status == 421 and", "if status in (0, 421) and"),
      ("return agent == self._agents[0] and self._refusers", "return self._refusers")]),
    ("clusters/a-late-answer-of-another-cluster-grants-nothing", "another cluster's answer",
     [(" or not is_own:", ":")]),
    ("clusters/a-copy-is-not-followed-while-the-own-cluster-answers", "moved to the copy",
     [("elif is_served or (told and told == self.id):", "elif is_served:")]),
    ("clusters/a-restored-cluster-is-followed-once-the-former-stays-silent", "too soon",
     [("has_tried_all and has_waited", "has_tried_all")]),
    ("clusters/a-restored-cluster-is-followed-once-the-former-stays-silent", "follows the restored",
     [("is_offer and is_other", "False")]),
    ("clusters/once-all-refuse-the-client-begins-anew-at-its-first-agent", "serves the client",
     [("self._refusers.add(agent)", "pass")]),
    ("clusters/once-all-refuse-the-client-begins-anew-at-its-first-agent", "begun at the first",
     [("return agent == self._agents[0] and self._refusers", "return self._refusers")]),

    ("errors/a-refusal-reaches-the-caller-with-its-message", "with invalid, not conflict",
     KNOWS_NO_CONFLICT),
    ("errors/a-refusal-reaches-the-caller-with-its-message", "lacks the agent's message",
     [('f"the agent at {agent}: {message}"', 'f"the agent at {agent}: {status}"')]),
    ("errors/the-refusal-of-one-agent-is-not-final", "instead of working: denied",
     [(REFUSED, "if not isinstance(failed.error, errors.Unavailable):")]),
    ("errors/the-refusal-of-one-agent-is-not-final", "instead of working: denied",
     [("        self._failures.clear()\n        self._ticket", "        self._ticket")]),
    ("errors/a-conflict-is-reported-although-an-agent-is-down", "ends with conflict",
     [("if failed.is_final:", "if False:")]),
    ("errors/a-refused-call-fails-no-other-in-its-request", "working: conflict|orders/. is lost",
     [("            for queued, answer in zip(batch, answers):\n",
       "            failed = [one for one in answers if isinstance(one, Failed)]\n"
       "            for queued, answer in zip(batch, failed * len(batch) or answers):\n")]),
    ("errors/an-agent-without-hold-is-called-too-old", "with invalid, not too-old",
     [('status == 400 and body["error"]["code"] == "invalid-value"', "False")]),
    ("errors/an-agent-without-hold-is-called-too-old", "with invalid, not too-old",
     [('body["error"]["code"] == "invalid-value"', '"hold" in body["error"]["message"]')]),
    ("errors/held-is-not-confused-with-could-not-ask", "with held, not unavailable",
     [("else errors.Unavailable", "else errors.Held")]),
    ("errors/another-server-is-not-taken-for-an-agent", "with held, not unavailable",
     [('raise ValueError("this is not the answer to a hold")',
       'return {"ticket": "", "valid_ms": 0, "again_ms": 0, "grants": []}')]),
    ("errors/an-address-without-a-listener-is-named", "lacks the address",
     [("failure_of(agent, 503, repr(error))",
       'Failed(agent, errors.Unavailable("no answer"))')]),

    ("limits/the-largest-token-stays-exact", "rule 4: no answer has granted", NARROW_TOKENS),
    ("limits/all-of-4096-shards-are-released-at-once", "larger than 64 KiB",
     [("RELEASED_MAX = 1000", "RELEASED_MAX = 4096")]),
    ("limits/many-holds-share-their-requests", "renewals have taken", NO_BATCHES),
    ("limits/many-holds-share-their-requests", "larger than 64 KiB",
     [("CALL_BYTES_MAX = 60_000", "CALL_BYTES_MAX = 600_000")]),
    ("limits/many-holds-share-their-requests", r"a request has \d+ calls",
     [("CALLS_MAX = 256", "CALLS_MAX = 512")]),
    ("limits/no-renewal-waits-for-a-join-or-a-release", "shares its request",
     [(LANE, 'lane = "joins"')]),
    ("limits/a-key-has-the-same-shard-in-every-language", "müller",
     [("for byte in key.encode():", "for byte in map(ord, key):")]),
    ("close/close-waits-for-the-work-and-ends-every-hold", "every hold has sent `end`",
     [("        if self._ends:\n", "        if False:\n")]),
    ("close/close-returns-although-no-agent-answers", "the close ends",
     [("CLOSE_SECONDS = 5", "CLOSE_SECONDS = None")]),

    ("meta/a-change-moves-on-only-if-nothing-was-done", "was sent again",
     [("if code not in WITHOUT_EFFECT:", "if False:")]),
    ("meta/a-change-moves-on-only-if-nothing-was-done", "with unavailable, not ok",
     [("if code not in WITHOUT_EFFECT:", "if True:")]),
    ("meta/a-change-without-an-answer-ends-and-delays-no-renewal", "have waited for the change",
     [("            await send_meta(", "            async with self._turn: await send_meta("),
      ("            answer = await self._session.send(self._call()",
       "            async with self._turn: answer = await self._session.send(self._call()"),
      (ID, ID + "; self._turn = asyncio.Lock()")]),
    ("meta/only-an-unknown-member-is-a-loss", "is renewed after|has disturbed",
     [("except errors.Lost:", "except errors.Error:")]),
    ("meta/only-an-unknown-member-is-a-loss", "after the change had found the loss",
     [("self._has_ended = True  # as after `ended`", "pass")]),

    ("real/others-see-the-meta-of-a-leader-and-a-worker", "with ok, not invalid",
     [("await self.hold.set_meta(meta)", "pass")]),
    ("real/any-text-names-a-lock", "instead of working: held",
     [('"group": self._terms.group,', '"group": self._terms.group.lower(),')]),
    ("real/a-lock-on-a-group-of-plain-members-is-refused", "with invalid, not conflict",
     KNOWS_NO_CONFLICT),
    ("real/a-lock-is-tried-awaited-and-handed-over", "token used twice",
     [(ID, 'self._id = "worker"')]),
    ("real/a-semaphore-admits-its-limit", "work number 1 on exports starts",
     [('{"limit": terms.limit}', "{}")]),
    ("real/a-wrong-token-name-or-count-is-refused", "with invalid, not conflict",
     KNOWS_NO_CONFLICT),
    ("real/tls-checks-the-authority-and-the-host", "of another host",
     [("        host, _,", "            tls.check_hostname = False\n        host, _,")]),
    ("real/tls-checks-the-authority-and-the-host", "of another authority",
     [('ssl.create_default_context(cafile=os.environ.get("ROLLCALL_CA_FILE"))',
       "ssl._create_unverified_context()")]),
    ("real/a-killed-leader-is-replaced-at-once", "work number 1 on scheduler starts",
     [("tether, _ = os.pipe()", 'tether, end = os.pipe()\n    os.write(end, b"x")')]),
    ("real/process-1-of-a-container-is-watched-without-asking", "a witness watches",
     [(WANTS_WITNESS, "self._wants_witness = False")]),
    ("real/a-restart-of-the-agent-keeps-the-token-and-restores-the-witness", "a witness watches",
     [('if "offer" in body and', 'if "offer" in body and not self._witnesses and')]),
    ("real/a-child-that-lives-on-keeps-the-lease", "beside a child",
     [(WANTS_WITNESS, "self._wants_witness = True")]),
    ("real/neither-a-relay-nor-a-collection-ends-the-lease", "although the leader lives",
     [("    return [tether, os.pidfd_open(os.getpid())]",
       "    os.close(_)\n    peer = socket.socket(socket.AF_UNIX)\n"
       '    peer.connect(os.environ["ROLLCALL_HTTP"][5:])\n'
       "    pid = peer.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED)\n"
       "    return [tether, os.pidfd_open(pid)]")]),
    ("real/a-paused-leader-fails-its-first-check", "falling token: ", CHECKS_NO_CLOCK),
    ("real/a-leader-that-is-cut-off-stops-before-its-successor-starts", "falling token: ",
     NEVER_EXPIRES),
    ("real/a-shard-stays-lost-although-its-lease-outlasts-the-outage", "is held again",
     [*FORGETS_AN_EXPIRY, ("while not self.is_over() and (", "while not self._has_ended and (")]),
    ("real/a-worker-keeps-its-shards-when-its-agent-is-cut-off-or-behind", "equal shares",
     NEVER_MOVES_ON),
    ("real/without-a-majority-work-stops-and-then-resumes", "told to stop", NEVER_EXPIRES),
    ("real/work-resumes-after-a-recovery-with-a-larger-token", "a token above", NARROW_TOKENS),
    ("real/five-thousand-locks-need-four-connections", "the client has 5 connections",
     [(LANE, 'lane = call["id"][0] if call["id"][0] in "012" else "joins"'),
      ('("joins", "releases", "renewals")', '("joins", "0", "1", "2")')]),
    ("real/a-service-is-found-while-it-is-served", r"checkout shows \['127",
     [("on_state(_host_ports(data))", "on_state([])")]),
    ("real/a-service-returns-after-a-pause-or-a-cut", r"checkout shows \['127",
     [('await _ask(self._first, "PUT", path, service)', "pass")]),
    ("real/a-service-returns-after-a-new-founding", r"checkout shows \['127",
     [("if OWN_CLUSTER.is_refused_by(self._first):", "if False:")]),
    ("real/a-service-returns-after-a-recovery-although-agents-stay-down", r"checkout shows \['127",
     [("for agent in agent_addresses()[1:]:", "for agent in agent_addresses()[1:2]:")]),
    ("real/none-is-not-said-for-could-not-ask", "ended with ok, not unavailable",
     [("        raise failure\n", "        return []\n")]),
    ("real/a-watch-follows-the-leader-through-a-restart", "nobody leads while one did",
     [("            if self._agents[0] == agent:\n",
       '            on_state(["-"])\n            if self._agents[0] == agent:\n')]),
    ("real/a-watch-follows-a-successor-that-was-not-next-in-line", "the order of joining",
     [('addresses.get(data["leader"], "-")', 'next(iter(addresses.values()), "-")')]),
    ("real/a-watch-follows-the-owners-of-shards", "of clicks shows",
     [('for one in data["shards"]]', 'for one in data["shards"][:256]]')]),
    ("real/watches-leave-an-agent-that-is-silent-or-cut-off", r"checkout shows \['127",
     [('stale_events += event == "stale"', "pass")]),
    ("real/random-faults", "overlap: ", NEVER_EXPIRES),
    ("real/random-faults", "overlap: ",
     [*RELEASES_EARLY, ("return not self.is_revoked and not", "return not")]),
]


def plant(edits, directory):
    shutil.copytree(HERE / "drivers", directory)
    for old, new in edits:
        files = [file for file in directory.rglob("*.py") if old in file.read_text()]
        assert [file.read_text().count(old) for file in files] == [1], old
        files[0].write_text(files[0].read_text().replace(old, new))
    return shlex.join([sys.executable, "-B", str(directory / "reference.py")])


class Breaches(unittest.TestCase):
    def test_every_case_has_a_breach_to_catch(self):
        self.assertEqual({case for case, _, _ in BREACHES}, CASES.keys())

    def test_each_breach_is_caught_for_the_right_reason(self):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        breaches = sorted(BREACHES, key=lambda breach: CASES[breach[0]].is_large)
        runs = [(case, Options((plant(edits, directory / str(number)),), AGENT, faults=30, seed=1))
                for number, (case, _, edits) in enumerate(breaches)]

        for (case, reason, _), result in zip(breaches, run.run_cases(runs, JOBS)):
            with self.subTest(case=case, reason=reason):
                if result.remarks == ["this machine allows no pid namespaces"]:
                    self.skipTest(result.remarks[0])
                said = "\n".join(result.remarks)
                self.assertEqual(result.verdict, "FAILED", said)
                self.assertRegex(said, reason, "\n".join(result.log))
