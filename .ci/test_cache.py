"""Tests `.ci/cached` and `.ci/changes.sh` on a toy checkout, whose build is a single file."""

import os
import shutil
import subprocess
import tempfile
import unittest
from collections.abc import Callable
from pathlib import Path

BUILD = "test -d .build && echo reused || { mkdir .build; cp Sources/a.txt .build/product; echo built; }"


class CacheTests(unittest.TestCase):
    def setUp(self) -> None:
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.checkout: Path = folder / "checkout"
        self.cache: Path = folder / "cache"
        self.copy: Path = self.cache / "distcheck"
        self.compiler: Path = folder / "swiftc"
        self.environment: dict[str, str] = {
            "PATH": f"{folder}:{os.environ['PATH']}",
            "DISTCHECK_BUILD_CACHE": str(self.cache),
        }

        self.compiler.write_text("#!/bin/sh\necho version 1\n")
        self.compiler.chmod(0o755)
        shutil.copytree(Path(__file__).parent, self.checkout / ".ci")
        (self.checkout / ".gitignore").write_text(".build\n")
        (self.checkout / "Sources").mkdir()
        (self.checkout / "Sources/a.txt").write_text("a")
        (self.checkout / "Sources/b.txt").write_text("b")
        self.git("init", "-q")
        self.git("add", ".")

    def git(self, *arguments: str) -> None:
        subprocess.run(["git", *arguments], cwd=self.checkout, env=self.environment, check=True)

    def cached(self, script: str, code: int = 0) -> str:
        command = [self.checkout / ".ci/cached", "bash", "-euo", "pipefail", "-c", f"source .ci/changes.sh; {script}"]
        result = subprocess.run(command, env=self.environment, capture_output=True, text=True, check=False)
        self.assertEqual(result.returncode, code, result.stdout + result.stderr)
        return result.stdout.strip()

    def test_a_failed_command_keeps_its_build_and_its_own_files(self) -> None:
        self.assertEqual(self.cached(f"{BUILD}; mkdir ../tools; exit 3", code=3), "built")
        self.assertEqual(self.cached(f"test -d ../tools; {BUILD}"), "reused")

    def test_damage_discards_the_build_and_the_last_pass(self) -> None:
        product = self.copy / ".build/product"
        record = self.cache / "build.json"

        def replace_copy() -> None:
            shutil.rmtree(self.copy)
            self.copy.touch()

        damages: dict[str, Callable[[], object]] = {
            "other contents of the same size": lambda: product.write_text("x"),
            "other permissions": lambda: product.chmod(0o400),
            "a missing file": product.unlink,
            "an extra file": product.with_name("extra").touch,
            "a garbled record": lambda: record.write_bytes(b"{\xff"),
            "a missing record": record.unlink,
            "a file instead of the copy": replace_copy,
            "another compiler": lambda: self.compiler.write_text("#!/bin/sh\necho version 2\n"),
        }

        self.cached(f"{BUILD}; record_pass")
        for name, damage in damages.items():
            with self.subTest(name):
                damage()
                self.assertEqual(self.cached(f"{BUILD}; has_changed Sources; record_pass"), "built")

    def test_damaged_sources_are_copied_again(self) -> None:
        self.cached(BUILD)
        (self.copy / "Sources/a.txt").write_text("x")
        (self.copy / "Sources/b.txt").rename(self.copy / "Sources/c.txt")

        self.assertEqual(self.cached(f"{BUILD}; cat Sources/*"), "reused\nab")

    def test_deleting_a_source_discards_the_archive(self) -> None:
        self.cached("mkdir -p .build/debug; touch .build/debug/libDistCheckArchive.a")
        self.assertEqual(self.cached("ls .build/debug"), "libDistCheckArchive.a")

        (self.checkout / "Sources/b.txt").unlink()
        self.assertEqual(self.cached("ls .build/debug"), "")

    def test_programs_are_kept_without_their_results(self) -> None:
        entry = ".build/debug/test-cache/entry"
        self.cached(f"mkdir -p {entry}; touch {entry}/{{program,manifest,compared-1}}")

        self.assertEqual(self.cached(f"ls {entry}").split(), ["manifest", "program"])

    def test_a_folder_with_other_files_is_left_alone(self) -> None:
        self.copy.mkdir(parents=True)
        (self.copy / "notes").touch()

        self.cached(BUILD, code=64)
        self.assertTrue((self.copy / "notes").exists())

    def test_edited_and_new_files_are_changes(self) -> None:
        self.cached(f"{BUILD}; record_pass; ! has_changed Sources")
        (self.checkout / "Sources/a.txt").write_text("x")
        (self.checkout / "Sources/c.txt").touch()

        self.assertCountEqual(self.cached("changed Sources").split(), ["Sources/a.txt", "Sources/c.txt"])

    def test_a_deleted_file_is_a_change(self) -> None:
        script = "has_changed 'Sources/b*'; changed Sources; files Sources; ! has_changed 'Sources/a*'"
        self.cached(f"{BUILD}; record_pass")

        (self.checkout / "Sources/b.txt").unlink()
        self.assertEqual(self.cached(script), "Sources/a.txt")

        self.git("add", "--all")
        self.assertEqual(self.cached(script), "Sources/a.txt")


if __name__ == "__main__":
    unittest.main()
