import Configuration
import Syscalls

extension ResourceAddress {
    /// Whether nobody on the network can read what is sent there.
    package var isPrivate: Bool { scheme == .https || Self.isLoopback(host) }

    /// Whether a name or an address stands for this machine.
    package static func isLoopback(_ host: String) -> Bool {
        host == "localhost" || IPAddress(host)?.isLoopback == true
    }
}
