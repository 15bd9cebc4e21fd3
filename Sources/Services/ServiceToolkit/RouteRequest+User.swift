package import ClusterBroker
import Security

extension RouteRequest {
    /// Who takes turns and shares budgets with others; without logins, only addresses tell users apart.
    package var user: String { principal == .anonymous ? "\(address)" : "\(principal)" }
}
