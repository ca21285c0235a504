"""Nodes for `highwater search --program 'python3 replica.py'`: subclass Node, and call serve."""

from ._assignment import Assigning, Assignment
from ._declarations import Action, Claim, Option, Rule
from ._findings import check_findings
from ._node import CONTROLLER, Log, Node
from ._serve import serve

__all__ = [
    "CONTROLLER",
    "Action",
    "Assigning",
    "Assignment",
    "Claim",
    "Log",
    "Node",
    "Option",
    "Rule",
    "check_findings",
    "serve",
]
