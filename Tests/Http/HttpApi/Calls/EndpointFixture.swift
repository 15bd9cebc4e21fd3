@testable import HttpApi

extension Endpoint {
    /// All endpoints, which cannot be run.
    static var unconnected: [Endpoint] {
        all(
            version: "1", revoke: { _, _ in false }, lags: LagSampler(),
            watch: ThrottleWatch { _ in preconditionFailure("no test runs an endpoint") })
    }
}
