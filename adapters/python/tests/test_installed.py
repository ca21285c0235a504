"""A library is not the user's code, wherever it is installed. The user's own package is."""

import sysconfig
from collections.abc import Callable
from pathlib import Path

import pytest

from highwater._code import is_standard

Run = Callable[..., str]

PLACES = [".local/lib/python3/site-packages", "usr/lib/python3/dist-packages", "target", "."]
METER = "CALLS = []\ndef count(): CALLS.append(1)\ndef fail(): raise ValueError\n"
COPIED = "own copy of: `CALLS`"


def install(folder: Path, files: dict[str, str], is_recorded: bool = True) -> str:
    """Writes files as pip does. Returns a line that makes Python find them."""
    if is_recorded:
        files = files | {"meter-1.dist-info/RECORD": "".join(f"{it},,\n" for it in files)}
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return f"import sys; sys.path.append({str(folder)!r})\n"


@pytest.mark.parametrize("place", PLACES)
@pytest.mark.parametrize("early_import", ["import meter", ""])
def test_a_library_is_not_copied(
    ticking: Run, tmp_path: Path, place: str, early_import: str
) -> None:
    path = install(tmp_path / place, {"meter/__init__.py": METER}, "dist-packages" not in place)
    assert COPIED not in ticking(0, path + early_import, "import meter; meter.count()")


def test_a_librarys_exception_names_the_users_line(ticking: Run, tmp_path: Path) -> None:
    path = install(tmp_path / PLACES[0], {"meter.py": METER})
    assert "HERE" in ticking(1, path + "import meter", "meter.fail()  # here")


def test_a_module_beside_libraries_is_the_users(ticking: Run, tmp_path: Path) -> None:
    install(tmp_path, {"library.py": ""})
    (tmp_path / "meter.py").write_text(METER)
    assert COPIED in ticking(0, "import meter", "meter.count()")


@pytest.mark.parametrize("place", PLACES)
def test_a_package_from_a_path_is_the_users(ticking: Run, tmp_path: Path, place: str) -> None:
    path = install(tmp_path / place, {"meter.py": METER, "meter-1.dist-info/direct_url.json": "{}"})
    assert COPIED in ticking(0, path + "import meter", "meter.count()")


@pytest.mark.parametrize(("module", "is_recorded"), [("app.meter", False), ("meter", True)])
def test_all_that_comes_with_a_role_is_the_users(
    ticking: Run, tmp_path: Path, module: str, is_recorded: bool
) -> None:
    files = {
        "app/node.py": "import highwater\nclass Node(highwater.Node): pass",
        module.replace(".", "/") + ".py": METER,
    }
    path = install(tmp_path / PLACES[0], files, is_recorded)
    imports = f"import {module}\nfrom app.node import Node"
    assert COPIED in ticking(0, path + imports, f"{module}.count()")


def test_the_systems_packages_are_not_standard_modules() -> None:
    standard = sysconfig.get_path("stdlib")
    assert is_standard(f"{standard}/sched.py")
    assert not is_standard(f"{standard}/site-packages/meter.py")
