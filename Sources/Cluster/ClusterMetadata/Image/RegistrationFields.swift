package import KafkaMessages

/// A listener in a request or a record that registers a node; each message has a type of its own for it.
package protocol EndpointFields {
    var name: String { get set }
    var host: String { get set }
    var port: UInt16 { get set }
    var securityProtocol: Int16 { get set }
    init()
}

extension EndpointFields {
    package init(_ endpoint: Endpoint) {
        self.init()
        name = endpoint.name
        host = endpoint.host
        port = endpoint.port
        securityProtocol = endpoint.securityProtocol
    }

    package var endpoint: Endpoint {
        Endpoint(name: name, host: host, port: port, securityProtocol: securityProtocol)
    }
}

/// A feature in a request or a record that registers a node.
package protocol FeatureFields {
    var name: String { get set }
    var minSupportedVersion: Int16 { get set }
    var maxSupportedVersion: Int16 { get set }
    init()
}

extension FeatureFields {
    package init(_ feature: SupportedFeature) {
        self.init()
        name = feature.name
        minSupportedVersion = feature.versions.lowerBound
        maxSupportedVersion = feature.versions.upperBound
    }

    /// Nil if the lowest version is above the highest.
    package var feature: SupportedFeature? {
        SupportedFeature(name: name, minSupportedVersion, maxSupportedVersion)
    }
}

extension BrokerRegistrationRequest.Listeners: EndpointFields {}
extension BrokerRegistrationRequest.Features: FeatureFields {}
extension ControllerRegistrationRequest.Listeners: EndpointFields {}
extension ControllerRegistrationRequest.Features: FeatureFields {}
extension RegisterBrokerRecord.EndPoints: EndpointFields {}
extension RegisterBrokerRecord.Features: FeatureFields {}
extension RegisterControllerRecord.EndPoints: EndpointFields {}
extension RegisterControllerRecord.Features: FeatureFields {}
