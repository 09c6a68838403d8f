"""Builds a stand-in for the macOS SDK.

The C headers are Darwin's, from Zig. The standard library and Foundation are those of the Linux toolchain, compiled
again for macOS from their interfaces. They are kept for later runs. Foundation is built only if it is needed.
"""

import hashlib
import importlib.util
import re
import shutil
import subprocess
import sys
from pathlib import Path

from foundation import Interface

TARGET: str = "arm64-apple-macosx26.0"
HERE: Path = Path(__file__).resolve().parent

DARWIN_HEADERS: list[str] = """
    assert ctype errno inttypes limits locale math setjmp signal stdio stdlib string strings time
    arpa/inet dirent dlfcn execinfo fcntl fnmatch glob libgen mach/mach netdb netinet/in netinet/tcp os/lock poll
    pthread pwd sched semaphore spawn sys/file sys/ioctl sys/mman sys/mount sys/param sys/resource sys/select
    sys/socket sys/stat sys/statvfs sys/sysctl sys/time sys/types sys/un sys/wait sysexits termios unistd
""".split()

# The compiler hides most names of the submodule MacTypes, such as `Duration`.
MODULE_MAP: str = """
module Darwin [system] {
  module C { header "all.h" export * }
  module MacTypes { header "MacTypes.h" export * }
  export *
}
module MachO [system] { header "mach-o/dyld.h" export * }
"""

# With Objective-C interoperation, the compiler expects this type in the standard library.
AUTORELEASING_POINTER: str = """
@frozen public struct AutoreleasingUnsafeMutablePointer<Pointee> : Swift._Pointer {
  public let _rawValue: Builtin.RawPointer
  public init(_ _rawValue: Builtin.RawPointer)
  public var pointee: Pointee { get nonmutating set }
  public typealias Stride = Swift.Int
  public var hashValue: Swift.Int { get }
}
"""

# The patterns in an interface of Linux's standard library that macOS needs replaced.
INTERFACE_EDITS: dict[str, str] = {
    r"-target \S+": f"-target {TARGET}",
    # No code is generated, so inlinable functions need no bodies. These would take nine tenths of the time.
    " -O ": " -Onone -experimental-skip-all-function-bodies ",
    " -static ": " ",
    "Glibc": "Darwin",
    "-target-min-inlining-version min": "",
    "-library-level api": "-disable-availability-checking",
    r"(?m)^ *@backDeployed.*\n": "",
    r"(?m)^.*_stdlib_(remainder|squareRoot)l.*\n": "",
    r"_swift_stdlib_(gettid|futex_\w+)\([^)]*\)": "UInt32(1)",
}


def run(*command: str | Path) -> str:
    """Returns the output of a command, or exits with its errors."""
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        sys.exit(f"{command[0]} failed:\n{result.stderr}")
    return result.stdout


def package_folder(name: str) -> Path:
    found = importlib.util.find_spec(name)
    if found is None or found.origin is None:
        sys.exit(f"the Python package {name} is missing: pip install {name}")
    return Path(found.origin).parent


class SDK:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.root = folder / "sdk"
        self.resources = folder / "resources"
        self.modules = folder / "modules"
        self.toolchain = Path(shutil.which("swiftc") or "swiftc").resolve().parents[1] / "lib/swift"

        inputs = [HERE / "sdk.py", HERE / "foundation.py", HERE / "stand-ins/Darwin.swift"]
        key = hashlib.sha256((run("swiftc", "--version") + "".join(file.read_text() for file in inputs)).encode())
        stamp = folder / key.hexdigest()
        if not stamp.exists():
            shutil.rmtree(folder, ignore_errors=True)
            self.make_headers()
            self.make_standard_library()
            stamp.touch()
        shutil.rmtree(self.modules, ignore_errors=True)
        self.modules.mkdir()

    @property
    def macro_flags(self) -> list[str]:
        host = self.toolchain / "host"
        server = host / "libSwiftInProcPluginServer.so"
        return ["-in-process-plugin-server-path", str(server), "-plugin-path", str(host / "plugins")]

    def write(self, name: str, text: str) -> Path:
        (self.folder / name).write_text(text)
        return self.folder / name

    def compile(self, name: str, *arguments: str | Path) -> None:
        """Compiles a module of a package."""
        sources = [argument for argument in arguments if isinstance(argument, Path)]
        if any("import Foundation" in source.read_text() for source in sources):
            self.make_foundation()
        run(*self.frontend(name, self.modules / f"{name}.swiftmodule"), "-emit-module", *arguments)

    def frontend(self, name: str, output: Path) -> list[str | Path]:
        output.parent.mkdir(parents=True, exist_ok=True)
        return [
            *("swift-frontend", "-frontend", "-target", TARGET, "-sdk", self.root, "-resource-dir", self.resources),
            *("-module-cache-path", self.folder / "cache", "-I", self.modules, "-diagnostic-style", "llvm"),
            *("-module-name", name, "-o", output),
        ]

    def system_module(self, name: str) -> Path:
        return self.resources / f"macosx/{name}.swiftmodule/arm64-apple-macos.swiftmodule"

    def linux_module(self, name: str, suffix: str) -> Path:
        return next((self.toolchain / f"linux/{name}.swiftmodule").glob(f"*-linux-gnu.{suffix}"))

    def make_headers(self) -> None:
        systems = package_folder("ziglang") / "lib/libc/include"
        darwin = next(path for path in systems.iterdir() if path.name in ("any-darwin-any", "any-macos-any"))
        include = self.root / "usr/include"
        shutil.copytree(darwin, include)
        (include / "all.h").write_text("".join(f"#include <{name}.h>\n" for name in DARWIN_HEADERS))
        (include / "module.modulemap").write_text(MODULE_MAP)

        self.resources.mkdir()
        for name in ["shims", "clang"]:
            (self.resources / name).symlink_to(self.toolchain / name)

    def make_standard_library(self) -> None:
        for name in ["Swift", "SwiftOnoneSupport", "_Concurrency", "_StringProcessing"]:
            self.make_standard_module(name)
        overlay = HERE / "stand-ins/Darwin.swift"
        run(*self.frontend("Darwin", self.system_module("Darwin")), "-emit-module", "-parse-as-library", overlay)
        self.make_standard_module("Synchronization")

    def make_standard_module(self, name: str) -> None:
        text = self.linux_module(name, "swiftinterface").read_text()
        for pattern, replacement in INTERFACE_EDITS.items():
            text = re.sub(pattern, replacement, text)

        is_core = name == "Swift"
        interface = self.write(f"{name}.swiftinterface", text + (AUTORELEASING_POINTER if is_core else ""))
        flags = ["-compile-module-from-interface", *(["-parse-stdlib"] if is_core else [])]
        run(*self.frontend(name, self.system_module(name)), *flags, interface)

    def make_foundation(self) -> None:
        """Drops the declarations that do not compile, until the rest does."""
        output = self.system_module("Foundation")
        if output.exists():
            return

        interface = Interface("".join(map(self.linux_interface, ["FoundationEssentials", "Foundation"])), TARGET)
        while True:
            file = self.write("Foundation.swiftinterface", interface.text())
            command = [*self.frontend("Foundation", output), "-compile-module-from-interface", file]
            result = subprocess.run(command, capture_output=True, text=True, check=False)
            if result.returncode == 0:
                return
            if not interface.drop_causes(result.stderr):
                sys.exit(f"Foundation does not compile:\n{result.stderr}")

    def linux_interface(self, name: str) -> str:
        """Foundation comes without an interface on Linux, so the compiler writes one."""
        interface = self.folder / f"linux-{name}.swiftinterface"
        run(
            *("swift-frontend", "-frontend", "-merge-modules", "-emit-module", self.linux_module(name, "swiftmodule")),
            *("-module-name", name, "-swift-version", "5", "-o", self.folder / "merged"),
            *("-emit-module-interface-path", interface),
        )
        return interface.read_text()
