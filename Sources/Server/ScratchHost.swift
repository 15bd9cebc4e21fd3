package import Configuration
package import KafkaMessages
package import LogEngine
package import Syscalls
package import Telemetry

/// The machine of this process for a start that leaves no trace: changes of the data directories stay in memory, and
/// no other node is asked.
package struct ScratchHost: NodeHost {
    private let machine = PosixHost()
    private var disks: [String: ScratchDisk] = [:]

    /// Takes the absolute paths of all data directories.
    package init(over paths: [String]) throws(Failure) {
        for path in paths {
            do {
                disks[path] = try ScratchDisk(over: machine.disk(at: path))
            } catch {
                throw Failure("the data directory \(path) cannot be read: \(error)")
            }
        }
    }

    package func exists(_ path: String) -> Bool { machine.exists(path) }

    package func contents(of path: String) -> [UInt8]? { machine.contents(of: path) }

    package func disk(at path: String) -> any Disk {
        guard let disk = disks[path] else { preconditionFailure("\(path) is no data directory") }
        return disk
    }

    /// Locks the directory so that no broker starts during the trial, and throws if one is running.
    package func lock(_ path: String) throws(DirectoryError) -> AnyObject {
        // Without the file no broker has used the directory.
        exists("\(path)/.lock") ? try machine.lock(path) : disk(at: path) as AnyObject
    }

    package func random() -> any RandomNumberGenerator & Sendable { machine.random() }

    package func ask<Request: RequestMessage>(
        _ request: Request, at address: QuorumConfiguration.Address, _ access: NodeAccess
    ) -> Request.Response? { nil }

    package func logs(level: String, format: LogFormat) -> Logs {
        machine.logs(level: level, format: format)
    }
}
