import LogEngine
import Spooling
import Syscalls

extension Spool {
    /// Returns a spool in the folder for temporary files.
    static func temporary() -> Spool {
        Spool(
            on: PosixDisk(root: Environment.value(of: "TMPDIR") ?? "/tmp"),
            name: "strom-\(UInt64.random(in: 0...(.max))).tmp")
    }
}
