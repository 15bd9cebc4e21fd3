import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
import KafkaProtocol
import Security

/// One config change of an AlterConfigs or IncrementalAlterConfigs request.
protocol AskedChange: Sendable {
    /// Whether the configs that a request leaves out are deleted.
    static var replacesAll: Bool { get }

    /// Nil if its operation is unknown.
    var change: ConfigChange? { get }
}

/// The shared logic of AlterConfigs and IncrementalAlterConfigs.
///
/// Each resource is validated, changed and answered on its own, so that a refused resource does not block the others.
struct ConfigAlteration {
    /// What became of a resource, named as the request names it.
    struct Result {
        let type: Int8
        let name: String
        var code: ErrorCode
        let message: String?
    }

    /// One for each resource, in the order of its first mention.
    private(set) var results: [Result] = []
    /// The offset of the image that holds the changes.
    private(set) var offset: Offset
    /// The results if that image does not arrive in time: accepted changes time out, though they may still take effect.
    var lateResults: [Result] {
        results.map { result in
            guard result.code == .none, Self.resource(result.type, result.name) != nil else {
                return result
            }
            var late = result
            late.code = .requestTimedOut
            return late
        }
    }

    /// Validates the changes, and submits the valid ones to the controller through `make`.
    ///
    /// `elsewhere` handles resources that the controller does not store, such as broker loggers: it applies the changes
    /// or returns an error. `validationError` is the API's own check of a single change.
    init<Change: AskedChange>(
        _ resources: [(type: Int8, name: String, changes: [Change])], in context: RequestContext,
        elsewhere: (_ type: Int8, _ name: String, _ changes: [Change]) -> ClusterError?,
        validationError: (Change) -> ClusterError? = { _ in nil },
        make: ([ResourceChange<Change>]) throws(ClusterError) ->
            Controller.Decision<
                Controller.ConfigResults
            >
    ) {
        offset = context.image.offset
        var wanted: [ResourceChange<Change>] = []
        var errors: [ConfigResource: ClusterError] = [:]
        var mentions: [Named: Int] = Self.mentions(in: resources)
        for (type, name, changes) in resources {
            guard let resource = Self.resource(type, name) else { continue }
            let error: ClusterError? =
                mentions[Named(type: type, name: name)] != 1
                ? .resourceTwice
                : Self.validationError(about: changes, of: resource, in: context)
                    ?? changes.lazy.compactMap(validationError).first
            if let error {
                errors[resource] = error
            } else {
                wanted.append(ResourceChange(resource, changes))
            }
        }
        do throws(ClusterError) {
            let decision = try make(wanted)
            offset = decision.offset
            for (resource, error) in decision.value { errors[resource] = error }
        } catch {
            for change in wanted { errors[change.resource] = error }
        }
        for (type, name, changes) in resources {
            guard let count = mentions.removeValue(forKey: Named(type: type, name: name)) else {
                continue
            }
            let error: ClusterError? =
                if let resource = Self.resource(type, name) { errors[resource] } else {
                    count > 1 ? .resourceTwice : elsewhere(type, name, changes)
                }
            results.append(
                Result(
                    type: type, name: name, code: error?.code ?? .none, message: error?.message))
        }
    }

    /// Whether the request fails a check that only this broker can make, and not the controller.
    static func isRefusedByBroker(
        _ resources: [(type: Int8, name: String, changes: [some AskedChange])],
        in context: RequestContext
    ) -> Bool {
        // The checks can read files, so they are skipped for a client that the controller will refuse as unauthorized.
        guard Access(context)?.allows(.alterConfigs(.cluster), isAudited: false) ?? true else {
            return false
        }
        let mentions: [Named: Int] = mentions(in: resources)
        return resources.contains { type, name, changes in
            guard mentions[Named(type: type, name: name)] == 1, let resource = resource(type, name)
            else { return false }
            return validationError(about: changes, of: resource, in: context) != nil
        }
    }

    /// Counts how often each resource is named; a repeated one is refused before its checks, which can read files.
    private static func mentions<Change>(
        in resources: [(type: Int8, name: String, changes: [Change])]
    ) -> [Named: Int] {
        resources.reduce(into: [:]) { $0[Named(type: $1.type, name: $1.name), default: 0] += 1 }
    }

    /// A client changes the settings of one broker through that broker, which checks and forwards the request.
    private static func validationError<Change: AskedChange>(
        about changes: [Change], of resource: ConfigResource, in context: RequestContext
    ) -> ClusterError? {
        // A controller of Kafka would store some of Strom's configs.
        for change in changes.compactMap(\.change) where change.operation != .delete {
            if let refusal = context.image.migrationRefusal(of: change.name, change.value) {
                return refusal
            }
        }
        guard !context.connection.isForwarded, resource.kind == .broker else { return nil }
        guard !resource.name.isEmpty else { return misspelling(in: changes, in: context) }
        let own = String(context.broker.nodeID)
        guard resource.name == own else {
            // A controller accepts settings for any node (KIP-919), but cannot check that node's files and logins.
            let needsNode = changes.compactMap(\.change).contains { change in
                ["ssl.", "sasl.", "listener"].contains { change.name.contains($0) }
            }
            if context.connection.isForControllers, !needsNode, !Change.replacesAll {
                return misspelling(in: changes, in: context)
                    ?? uncheckedCordon(in: changes, of: resource, in: context)
            }
            return .invalidRequest(
                "Unexpected broker id, expected \(own) or empty string, but received \(resource.name)"
            )
        }
        return context.broker.core.settings.validationError(
            about: changes.compactMap(\.change), replacingAll: Change.replacesAll,
            in: context.image,
            security: context.loop.security.validationError)
    }

    /// Refuses to cordon a directory of another node, whose paths this one does not know; a cordon may end.
    private static func uncheckedCordon(
        in changes: [some AskedChange], of resource: ConfigResource, in context: RequestContext
    ) -> ClusterError? {
        let name: String = CordonedPaths.setting
        let present: CordonedPaths = CordonedPaths(context.image.overrides(of: resource)[name])
        let adds: Bool = changes.compactMap(\.change).contains { change in
            change.name == name && [.set, .append].contains(change.operation)
                && !CordonedPaths(change.value).isSubset(of: present)
        }
        guard adds else { return nil }
        return .invalidConfig(
            "When updating \(name) via controllers, the new value must be a subset of the current "
                + "configuration value.")
    }

    /// Refuses a misspelt security setting, which the controller would store as if it belonged to a plugin, and a reference to a provider.
    private static func misspelling(
        in changes: [some AskedChange], in context: RequestContext
    ) -> ClusterError? {
        var values: [String: String] = [:]
        for change in changes.compactMap(\.change) where change.operation != .delete {
            values[change.name] = change.value
        }
        do {
            try SecurityReview(context.loop.configuration).checkForAnyNode(values)
            return nil
        } catch {
            return .invalidRequest(error.message)
        }
    }

    /// Why a resource of a kind that has no configs here is not changed.
    static func unsupported(_ type: Int8) -> ClusterError {
        .invalidRequest("Unsupported resource type: \(type)")
    }

    /// A resource as a request names it: each is answered once, however often it is named.
    private struct Named: Hashable {
        let type: Int8
        let name: String
    }

    /// The resource, if its kind is one that can be changed.
    private static func resource(_ type: Int8, _ name: String) -> ConfigResource? {
        switch ConfigResource.Kind(rawValue: type) {
        case .topic: ConfigResource(.topic, name)
        case .broker: ConfigResource(.broker, name)
        case .group: ConfigResource(.group, name)
        case .clientMetrics: ConfigResource(.clientMetrics, name)
        case .mirror: ConfigResource(.mirror, name)
        case .brokerLogger, nil: nil
        }
    }
}
