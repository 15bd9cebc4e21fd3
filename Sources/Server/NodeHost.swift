package import Configuration
import KafkaClient
package import KafkaMessages
import KafkaProtocol
package import LogEngine
import Syscalls
package import Telemetry

/// The machine on which a node starts: its files, its random numbers, and its way to other nodes.
package protocol NodeHost: Sendable {
    func exists(_ path: String) -> Bool

    /// The bytes of a file; nil if it cannot be read.
    func contents(of path: String) -> [UInt8]?

    /// The data directory at an absolute path.
    func disk(at path: String) -> any Disk

    /// Makes a data directory if it is not there, and keeps other processes out while the result lives.
    func lock(_ path: String) throws(DirectoryError) -> AnyObject

    func random() -> any RandomNumberGenerator & Sendable

    /// Asks another node; nil if it does not answer within two seconds.
    func ask<Request: RequestMessage>(
        _ request: Request, at address: QuorumConfiguration.Address, _ access: NodeAccess
    ) -> Request.Response?

    /// Returns why a node does not answer, as a sentence that includes its address.
    func obstacle(at address: QuorumConfiguration.Address, _ access: NodeAccess) -> String

    /// Where the lines of the log go.
    func logs(level: String, format: LogFormat) -> Logs
}

extension NodeHost {
    /// Returns a generic reason, for hosts that cannot examine the connection.
    package func obstacle(at address: QuorumConfiguration.Address, _ access: NodeAccess) -> String {
        "\(address) does not answer"
    }
}

/// The machine of this process.
package struct PosixHost: NodeHost {
    package init() {}

    package func exists(_ path: String) -> Bool { FileSystem.exists(path) }

    package func contents(of path: String) -> [UInt8]? { try? FileSystem.contents(of: path) }

    package func disk(at path: String) -> any Disk { PosixDisk(root: path) }

    package func lock(_ path: String) throws(DirectoryError) -> AnyObject {
        try DirectoryLock.take(path)
    }

    package func random() -> any RandomNumberGenerator & Sendable { SystemRandomNumberGenerator() }

    package func ask<Request: RequestMessage>(
        _ request: Request, at address: QuorumConfiguration.Address, _ access: NodeAccess
    ) -> Request.Response? {
        try? QuorumDiscovery.connection(to: address, access)?.ask(request)
    }

    package func obstacle(at address: QuorumConfiguration.Address, _ access: NodeAccess) -> String {
        do throws(ClientError) {
            let request: DescribeClusterRequest = .init(endpointType: 2)
            let answer = try QuorumDiscovery.connect(to: address, access).ask(request)
            return "\(address) answers with \(ErrorCode(rawValue: answer.errorCode))"
                + (answer.errorMessage.map { ": \($0)" } ?? "")
        } catch {
            return error.message
        }
    }

    package func logs(level: String, format: LogFormat) -> Logs {
        if format == .json { Crashes.reportAsJSON() }
        return Logs(level: level, format: format)
    }
}
