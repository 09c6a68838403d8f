"""Which changes of a declaration count as its loss."""

import unittest

from symbols import Module, missing, parse


def lost(released, today, aliases=None):
    return missing(released, Module(set(parse(today)), aliases or {}))


class Comparison(unittest.TestCase):
    def test_breaks(self):
        for released, today in [
            ("A: func f(x: Int)", "B: func f(x: Int)"),
            ("A: func f(x: Int)", "A: func f(y: Int)"),
            ("A: func f(x: Int)", "A: func f(x: Bool)"),
            ("A: func f(x: Int)", "A: func f(x: Int, y: Int)"),
            ("A: func f(x: Int)", "A: func f(x: Int) throws"),
            ("A: func f(x: Int =)", "A: func f(x: Int)"),
            ("A: func f(x: Int =)", "A: func f()"),
            ("A: func f() -> Self", "A: func f() -> Int"),
            ("A: var x: Int { set }", "A: var x: Int"),
            ("A: case c(Int)", "A: case c(Int, Bool = true)"),
            ("A: conforms to Sendable", "A: conforms to Equatable"),
            ("struct A", "enum A"),
        ]:
            with self.subTest(today):
                self.assertEqual(lost([released], [today]), [released])

    def test_extensions(self):
        for released, today in [
            ("A: init(x: Int, f: (Int, Int) -> Int)", "A: init(x: Int =, y: [Int: Int] =, f: (Int, Int) -> Int)"),
            ("A: var x: Int", "A: var x: Int { set }"),
            ("A: func f() -> A", "A: func f() -> Self"),
        ]:
            with self.subTest(today):
                self.assertEqual(lost([released], [today]), [])

    def test_a_member_moves_to_a_protocol(self):
        self.assertEqual(lost(["A: var x: Int"], ["A: conforms to P", "P: var x: Int"]), [])

    def test_a_type_becomes_an_alias(self):
        released = ["A: enum B", "A.B: case c", "A.B: case d", "A: var b: A.B"]
        today = ["A: typealias B = New", "New: case c", "A: var b: New"]
        self.assertEqual(lost(released, today, {"A.B": "New"}), ["A.B: case d"])


if __name__ == "__main__":
    unittest.main()
