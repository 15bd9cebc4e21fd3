import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import Testing
@testable import KafkaGateway
@testable import ServiceApis

extension ApiWorld {
    /// Nothing is sent: only a process starts the thread that pushes.
    static func withCollector() throws -> ApiWorld {
        let layers = BrokerLayers(given: ["strom.otlp.endpoint": "http://collector.invalid"])
        let otlp = try BrokerConfiguration(layers).otlp
        return try ApiWorld { $0.otlp = otlp }
    }

    func pushMetrics(_ metrics: [UInt8] = [], as told: GetTelemetrySubscriptionsResponse) throws
        -> Int16
    {
        try ask(PushTelemetry.self) { request in
            request.clientInstanceId = told.clientInstanceId
            request.subscriptionId = told.subscriptionId
            request.metrics = metrics
        }.errorCode
    }
}
