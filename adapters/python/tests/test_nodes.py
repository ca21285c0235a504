import pytest


def test_exception_names_the_users_line(search):
    body = "actions = [Action('work')]\ndef work(self): import json; json.loads('')"
    assert "replica.py, line 4" in search(1, body)


def test_print_does_no_harm(search):
    search(0, "print('loading', flush=True)\ndef start(self, disk): print('starting', flush=True)")


def test_instances_may_hold_anything(search):
    body = """
        def start(self, disk):
            self.numbers = iter(range(self.seed, self.seed + 10**6))
            self.set_timer("tick", 1)
        def tick(self): assert next(self.numbers) == self.seed
    """
    assert "cannot encode numbers" in search(2, body, command="explore")
    search(0, body)
    search(0, body, "reports_state=False, seeds=100")


def test_a_restart_changes_the_seed(search):
    body = """
        def start(self, disk):
            self.seeds = [*(disk or ()), self.seed]
            self.save(self.seeds)
            self.set_timer("tick", 1)
        def tick(self):
            assert self.seed == self.seeds[-1] and self.seed % 3 == self.seeds[0] % 3
            assert len(set(self.seeds)) == len(self.seeds) < MOST
    """
    search(0, body.replace("MOST", "100"), "reports_state=False, seeds=3")
    # The search does restart the node.
    search(1, body.replace("MOST", "2"), "reports_state=False, seeds=3")


def test_no_timer_fires_early_by_the_clock(search):
    body = """
        def start(self, disk):
            self.began = self.now
            self.set_timer("tick", 5)
        def tick(self): assert self.now - self.began >= 5000
    """
    assert "clock_drift=" in search(2, body)
    search(0, body, "clock_drift=10")
    search(1, body.replace(">=", "<"), "clock_drift=10")


def test_actions_follow_options_and_try_every_choice(search):
    body = """
        actions, chooses = [Action("roll", needs="dice")], True
        def roll(self): assert (self.choose({1, 2}), self.choose("abc")) != (2, "b")
    """
    options = "options={'dice': Option('Rolls.', 0)}"
    search(0, body, options)
    search(1, body, options, "--dice 1")


def test_action_gets_its_peer(search):
    body = "actions = [Action('meet', True)]\ndef meet(self, peer): assert peer != 2"
    assert "AssertionError" in search(1, body, arguments="--nodes 2")


def test_text_options_and_optional_rules_reach_nodes(search):
    body = """
        actions = [Action('work')]
        def work(self): assert not (self.config.bug and self.config.key == 'ff')
    """
    declared = (
        "options={'key': Option('R', '', check=bytes.fromhex)}, rules={'bug': Rule('B', True)}"
    )
    search(0, body, declared, "--key ff")
    search(1, body, declared, "--key ff --with bug")
    assert "hexadecimal" in search(2, body, declared, "--key x")


@pytest.mark.parametrize(
    ("code", "statement"),
    [
        (1, "assert self.try_save(1)"),
        (1, "self.save(1); assert self.try_sync()"),
        (0, "self.save(1); self.sync()"),
    ],
)
def test_io_errors_are_returned_or_stop_the_node(search, code, statement):
    body = f"actions = [Action('work')]\ndef work(self): {statement}"
    search(0, body)
    search(code, body, "faults='io_error,crash'")


@pytest.mark.parametrize(("fault", "name"), [("torn_write", "tear"), ("corruption", "corrupt")])
def test_damage_needs_a_function_and_reaches_the_node(search, fault, name):
    body = "def start(self, disk): assert disk != (1,), 'damaged'; self.save((1, 2))"
    faults = f"--faults crash,power_loss,{fault}"
    assert f"serve(..., {name}=function)" in search(2, body, "", faults)
    assert "AssertionError: damaged" in search(1, body, f"{name}=lambda *it: [it[-1][:1]]", faults)


@pytest.mark.parametrize(("code", "synced"), [(0, "log"), (1, "meta")])
def test_two_files_are_synced_separately(search, code, synced):
    body = f"""
        def start(self, disk):
            assert disk["log"] or not disk["meta"]
            self.save(1, "log"); self.sync("{synced}"); self.save(1, "meta")
    """
    search(code, body, "files=('log', 'meta')")


def test_advice_names_python_calls(highwater, examples, tmp_path):
    source = (examples / "fixed_leader.py").read_text()
    (tmp_path / "replica.py").write_text(source.replace("self.broadcast(", "self.send(2, "))
    assert 'excepted={"catch-up": reason}' in highwater(1, "search --sequences 20", "replica.py")


def test_empty_claims_ask_for_assertions_alone(search):
    assert search(0, "pass").startswith("clean (only the program's own assertions were checked")
