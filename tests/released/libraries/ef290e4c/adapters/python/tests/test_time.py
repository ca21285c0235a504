"""Real clocks, timers and threads get a verdict only if they cannot affect a node."""

from collections.abc import Callable

import pytest

Run = Callable[..., str]

# The module, and an expression for the time in seconds.
CLOCKS = {
    "time": ("", "time.time()"),
    "imported": ("from time import monotonic as now", "now()"),
    "nanoseconds": ("", "time.perf_counter_ns() / 1e9"),
    "numbered": ("", "time.clock_gettime(time.CLOCK_MONOTONIC)"),
    "datetime": ("", "datetime.datetime.now(datetime.UTC).timestamp()"),
    "method": ("now = datetime.datetime.now", "now().timestamp()"),
    "partial": ("now = functools.partial(datetime.datetime.now, None)", "now().timestamp()"),
    "date": ("", "datetime.date.today().toordinal() * 86400"),
    "text": ("", "int(time.strftime('%s'))"),
    "class": ("class A:\n now = time.time", "A().now()"),
    "object": ("class A:\n pass\na = A(); a.now = time.time", "a.now()"),
    "default": ("def get(now=time.time): return now", "get()()"),
    "factory": (
        "@dataclasses.dataclass\nclass A:\n at: float = dataclasses.field(default_factory=time.time)",
        "A().at",
    ),
}


@pytest.mark.parametrize("kind", CLOCKS)
def test_a_lease_by_any_clock_is_refused(ticking: Run, kind: str) -> None:
    module, now = CLOCKS[kind]
    tick = f"logging.info('%f', time.time())\nif {now} - self.began > 30: self.save(1)  # here"
    assert "HERE: the real clock changes" in ticking(2, module, tick, f"self.began = {now}")


# The module, and an expression for `time.time` as it holds that.
HOLDERS = {
    "list": ("A = [time.time]", "A[0]"),
    "named tuple": ("A = collections.namedtuple('A', 'now')(time.time)", "A.now"),
    "nested tuple": ("A = ((time.time,),)", "A[0][0]"),
    "ordered": ("A = collections.OrderedDict(now=time.time)", "A['now']"),
    "factory": ("A = collections.defaultdict(time.time)", "A.default_factory"),
    "static": ("class A:\n now = staticmethod(time.time)", "A.now"),
    "slots": (
        "@dataclasses.dataclass(slots=True, frozen=True)\nclass B:\n now: object\nA = B(time.time)",
        "A.now",
    ),
}


@pytest.mark.parametrize("kind", HOLDERS)
def test_a_stored_clock_is_simulated(ticking: Run, kind: str) -> None:
    module, clock = HOLDERS[kind]
    tick = f"if {clock}() - BEGAN > 30: self.save(1)  # here"
    assert "HERE: the real clock changes" in ticking(2, f"{module}\nBEGAN = time.time()", tick)


def test_a_clock_can_be_pickled(ticking: Run) -> None:
    ticking(0, "import pickle", "assert pickle.loads(pickle.dumps(time.time)) is time.time")


@pytest.mark.parametrize(
    "test", ["age > 0.05", "age > 365 * 86400", "10 < age < 60", "time.gmtime().tm_hour < 9"]
)
def test_short_and_long_timeouts_are_refused(ticking: Run, test: str) -> None:
    tick = f"age = time.time() - self.began\nif {test}: self.save(1)"
    ticking(2, "", tick, "self.began = time.time()")


@pytest.mark.parametrize("now", ["time.time()", "time.monotonic()", "loop.time()"])
def test_a_time_from_the_import_is_no_exception(ticking: Run, now: str) -> None:
    module = f"loop = asyncio.new_event_loop(); BEGAN = {now}"
    assert "HERE: the real" in ticking(2, module, f"if {now} - BEGAN > 30: self.save(1)  # here")


@pytest.mark.parametrize("command", ["search --sequences 20", "explore --operations timeout=4"])
@pytest.mark.parametrize(
    "tick",
    [
        "logging.warning('%s %s', datetime.datetime.now(), time.ctime())",
        "began = time.time(); self.save(1); self.rate = 1 / (time.time() - began)",
        "began = time.monotonic()\nif time.monotonic() - began > 1: logging.warning('slow')",
        "TIMES.append(time.perf_counter() - self.began)",
    ],
)
def test_a_time_for_people_gets_a_verdict(ticking: Run, tick: str, command: str) -> None:
    printed = ticking(0, "TIMES = []", tick, "self.began = time.perf_counter()", command=command)
    assert "NOTE: a simulated clock was read" in printed


@pytest.mark.parametrize("command", ["search --sequences 20", "explore --operations timeout=6"])
def test_a_time_that_acts_in_a_later_step_is_refused(ticking: Run, command: str) -> None:
    tick = "self.save(self.slow); began = time.time(); self.slow = time.time() - began > 1  # here"
    assert "HERE: the real clock" in ticking(2, "", tick, "self.slow = False", command=command)


def test_a_bug_beside_a_clock_is_found(ticking: Run) -> None:
    assert "HERE" in ticking(1, "", "print(time.time()); assert self.ticks < 3  # here")


def test_a_stored_time_needs_a_declaration(ticking: Run) -> None:
    module, tick = "def stamp(): return time.time()", "self.save(stamp())"
    assert 'harmless=["stamp"]' in ticking(2, module, tick)
    ticking(0, module, tick, declared="harmless=['stamp']")


LOOP = "self.loop = asyncio.new_event_loop()"
RUN = "self.loop.run_until_complete(asyncio.sleep(0))"
POOL = "pool = concurrent.futures.ThreadPoolExecutor(1)"


@pytest.mark.parametrize(
    ("what", "module", "tick"),
    [
        ("a timer", "", "threading.Timer(30, print).start()  # here"),
        ("a thread", "", "threading.Thread(target=int).start()  # here"),
        (
            "a thread",
            "",
            "it = threading.Thread(target=time.sleep, args=[9]); it.start(); it.join(0)  # here",
        ),
        ("a job of another thread", POOL, "pool.submit(time.sleep, 9)  # here"),
        (
            "a job of a pool",
            "",
            "import multiprocessing.pool as it; it.ThreadPool(1).apply_async(signal.pause)  # here",
        ),
        ("an alarm", "from signal import alarm", "alarm(30)  # here"),
        ("an alarm", "", "signal.setitimer(signal.ITIMER_REAL, 30)  # here"),
        ("an event of sched", "", "sched.scheduler().enter(30, 0, print)  # here"),
        ("a timer of asyncio", "", f"{LOOP}; self.loop.call_later(30, print)  # here"),
        (
            "a timer of asyncio",
            "async def wait(): await asyncio.wait_for(asyncio.Event().wait(), 30)  # here",
            f"{LOOP}; self.task = self.loop.create_task(wait()); {RUN}",
        ),
        ("a task of asyncio", "", f"{LOOP}; self.loop.create_task(asyncio.sleep(0))  # here"),
    ],
)
def test_work_that_outlives_its_step_is_named(
    ticking: Run, what: str, module: str, tick: str
) -> None:
    assert f"HERE: {what} outlives its step" in ticking(2, module, tick)


@pytest.mark.parametrize(
    ("module", "tick"),
    [
        ("", "it = threading.Thread(target=int); it.start(); it.join()"),
        ("", "it = threading.Timer(30, print); it.start(); it.cancel()"),
        (POOL, "self.save(pool.submit(int).result())"),
        ("", "signal.alarm(30); signal.alarm(0)"),
        ("", "asyncio.run(asyncio.wait_for(asyncio.sleep(0), 30))"),
        ("", "self.promise = concurrent.futures.Future()"),
        (
            (
                "lines = queue.Queue(); logging.handlers.QueueListener(lines).start()\n"
                "logging.getLogger().addHandler(logging.handlers.QueueHandler(lines))"
            ),
            "logging.warning('tick')",
        ),
    ],
)
def test_work_within_a_step_needs_no_note(ticking: Run, module: str, tick: str) -> None:
    assert "NOTE" not in ticking(0, module, tick, command="search --sequences 5")


def test_a_task_that_steps_run_gets_a_note(ticking: Run) -> None:
    start = f"{LOOP}; self.task = self.loop.create_task(asyncio.Event().wait())  # here"
    assert "a task of asyncio (HERE)" in ticking(0, "", RUN, start, command="search --sequences 3")


def test_a_harmless_timer_may_outlive_its_step(ticking: Run) -> None:
    module = "def warn(): threading.Timer(0.01, print).start()"
    assert "`warn`" in ticking(0, module, "warn()", declared="harmless=['warn']")


@pytest.mark.parametrize(("code", "action"), [(0, "print(LATE)"), (2, "LATE = True")])
def test_a_thread_of_an_import_is_named(ticking: Run, code: int, action: str) -> None:
    module = f"""
        LATE = False
        def watch():  # here
            global LATE; time.sleep(30); {action}
        threading.Thread(target=watch, daemon=True).start()
    """
    assert "HERE" in ticking(code, module, "self.save(LATE)")
