"""Nodes for `highwater search --program 'python3 replica.py'`: subclass Node, and call serve."""

import os as _os

from ._assignment import Assigning, Assignment
from ._clock import clocks as _clocks
from ._declarations import Action, Claim, Option, Rule
from ._fencing import Epochs, Fencing
from ._findings import check_findings
from ._node import CONTROLLER, Log, Node
from ._pipes import pipes as _pipes
from ._serve import serve

__all__ = [
    "CONTROLLER",
    "Action",
    "Assigning",
    "Assignment",
    "Claim",
    "Epochs",
    "Fencing",
    "Log",
    "Node",
    "Option",
    "Rule",
    "check_findings",
    "serve",
]

# Highwater sets this variable. Any other importer, such as pytest, keeps its output and its clock.
if _os.environ.pop("HIGHWATER_NODE", None):
    _pipes()
    _clocks()
