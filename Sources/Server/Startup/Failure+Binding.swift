import Configuration
import GatewayNetwork
import Syscalls

extension Failure {
    /// Why a listener cannot be bound, and what to do about it.
    init(_ error: BindFailure, _ startup: Startup, setting: String) {
        self.init(
            startup.explained(error.description, about: setting), advice: Self.advice(about: error))
    }

    private static func advice(about error: BindFailure) -> String? {
        switch error.reason {
        case .refused(.addressInUse) where error.endpoint.name.hasPrefix("HTTP"):
            "Choose another port for strom.admin.listener or --http; 0 is a free one."
        case .refused(.addressInUse):
            "--port PORT chooses another port, and --port 0 a free one."
        case .refused(.addressNotAvailable) where error.endpoint.name.hasPrefix("HTTP"):
            "No network interface of this machine has the address."
        case .refused(.addressNotAvailable):
            "No network interface of this machine has the address. Listen on all of them, as in "
                + "\(error.endpoint.name)://:\(error.endpoint.port), and set advertised.listeners "
                + "to the address that clients use."
        case .refused(.permissionDenied) where error.endpoint.port < 1024:
            "Only root may use ports below 1024. --port PORT chooses another port."
        case .unknownHost:
            "The host must be a name or an address of this machine, without a port. An empty host, "
                + "as in \(error.endpoint.name)://:\(error.endpoint.port), means all addresses."
        case .refused:
            nil
        }
    }
}
