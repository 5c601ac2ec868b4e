"""Tests that the verification of watches notices each kind of fault."""
import unittest

from members import Failed

from apiserver import history
from apiserver.history import Event

FIRST = {"a": 5}
EVENTS = [Event("ADDED", "b", 11), Event("MODIFIED", "a", 12), Event("MODIFIED", "a", 14), Event("MODIFIED", "b", 15),
          Event("DELETED", "a", 16)]  # revision 13 is a write to an unwatched key
LAST = {"b": 15}


def verify(events: list[Event]) -> None:
    history.check_order("pods", events)
    history.check_acknowledged("pods", events, [("b", 11), ("a", 14)])
    history.check_equal("the watch", history.replay("pods", FIRST, events, 16), "the list", LAST)
    history.check_complete(range(11, 17), events, 1)


class HistoryTest(unittest.TestCase):
    def test_accepts_a_complete_history(self) -> None:
        verify(EVENTS)

    def test_notices_each_dropped_event(self) -> None:
        messages = ["missed the acknowledged write of b", "2 revisions reached no watch",
                    "missed the acknowledged write of a", "b has resourceVersion 11 in the watch, but 15",
                    "a has resourceVersion 14 in the watch, but none"]
        for index, message in enumerate(messages):
            with self.subTest(EVENTS[index]), self.assertRaisesRegex(Failed, message):
                verify(EVENTS[:index] + EVENTS[index + 1:])

    def test_notices_a_repeated_event(self) -> None:
        with self.assertRaisesRegex(Failed, "12 after 12"):
            verify(EVENTS[:2] + EVENTS[1:])

    def test_notices_swapped_events(self) -> None:
        with self.assertRaisesRegex(Failed, "11 after 12"):
            verify([EVENTS[1], EVENTS[0], *EVENTS[2:]])

    def test_notices_an_event_of_the_wrong_type(self) -> None:
        with self.assertRaisesRegex(Failed, "MODIFIED for b .* did not exist"):
            verify([Event("MODIFIED", "b", 11), *EVENTS[1:]])

    def test_replays_only_up_to_the_version_of_the_list(self) -> None:
        self.assertEqual(history.replay("pods", FIRST, EVENTS, 13), {"a": 12, "b": 11})
