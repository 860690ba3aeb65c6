"""What `deploy/lab` is made of. Tests use the names below to control a lab's processes."""
from .founding import INSTITUTIONS, ORIGIN
from .ports import free_ports
from .processes import last_words, start_node, status, stop_node, wait_ready
from .programs import Failure, binary, run
from .state import Lab, start_time

__all__ = ["INSTITUTIONS", "ORIGIN", "Failure", "Lab", "binary", "free_ports",
           "last_words", "run", "start_node", "start_time", "status", "stop_node", "wait_ready"]
