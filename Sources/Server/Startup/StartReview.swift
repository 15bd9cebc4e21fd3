import Configuration
import LogEngine
package import Syscalls

/// What a start with some settings would refuse, for `strom doctor`.
///
/// It runs the checks of a start, but goes on after a refusal. It locks and writes nothing, opens no port and asks no
/// other node, so it can run beside the broker.
package struct StartReview {
    package private(set) var refusals: [Failure] = []
    /// Sentences about settings without an effect, and about what the admin listener would refuse.
    package private(set) var warnings: [String] = []

    /// - Throws: if a file with settings cannot be read.
    package init(_ sources: SettingSources) throws(Failure) {
        var given: GivenSettings = try sources.merged()
        note { () throws(Failure) in try Startup.adoptCredentials(&given) }
        let location: MetadataLocation = Startup.metadataLocation(of: given, on: PosixHost())
        if let known = location.properties, !given.namesNode { given.adopt(nodeID: known.nodeID) }
        warnings = given.warnings
        let configuration: BrokerConfiguration? = reviewValues(of: given)
        note { () throws(Failure) in try TakeoverCheck.checkRetention(location, given) }
        note { () throws(Failure) in try TestingMode.check(location, isTesting: sources.isTesting) }
        guard let configuration else { return }
        do {
            refusals += try DataMarker(for: configuration).refusals
        } catch {
            refusals.append(error)
        }
        note { () throws(Failure) in try location.check(configuration) }
        refusals += AdminListener.refusals(configuration, given)
        reviewLogins(configuration)
    }

    private mutating func note(_ check: () throws(Failure) -> Void) {
        do { try check() } catch { refusals.append(error) }
    }

    /// Checks each value, and then the valid ones together; nil if the listeners cannot be read.
    private mutating func reviewValues(of given: GivenSettings) -> BrokerConfiguration? {
        var errors: [SettingError] = given.unresolvedReferences
        let unresolved: Set<String> = Set(errors.flatMap(\.names))
        var valid: [String: String] = [:]
        for (name, value) in given.values.sorted(by: <) where !unresolved.contains(name) {
            do {
                try BrokerSettings.row(name)?.check(value, of: name)
                valid[name] = value
            } catch {
                errors.append(error)
            }
        }
        let (conflicts, configuration) = BrokerConfiguration.review(BrokerLayers(given: valid))
        errors += conflicts
        if let review = configuration.map(SecurityReview.init) {
            for (name, value) in valid.sorted(by: <) {
                do {
                    warnings += try review.check([name: value]).map(given.explained)
                } catch {
                    errors.append(error)
                }
            }
        }
        refusals += errors.map { Failure($0, in: given) }
        return configuration
    }

    private mutating func reviewLogins(_ configuration: BrokerConfiguration) {
        let admin: AdminConfiguration = configuration.admin
        for address in admin.listeners {
            let rules = AuthenticationRules(
                configuration, at: address, hasCertificates: address.security.usesTLS)
            var sentences: [String] = rules.warnings(admin, at: address)
            if admin.metricsFollowClients, rules.isRequired {
                sentences.append(
                    "the metrics need the credentials of a Kafka client, unless strom.admin.users "
                        + "or strom.admin.metrics.open is set")
            }
            warnings += sentences.map { "\(address.name)://\(address.host):\(address.port): \($0)" }
        }
        if admin.services.contains(.catalog), !admin.masks.isEmpty {
            warnings.append(
                "the catalog refuses the tables of the topics in strom.api.masked.fields")
        }
    }
}
