package import ClusterMetadata
package import Configuration
import Syscalls
import Telemetry

/// Combines this broker's startup settings with the dynamic settings in the metadata (KIP-226).
///
/// The two can conflict if the broker was restarted with other settings. The broker then logs the conflict and keeps
/// its startup settings, except that dynamic TLS and SASL settings still apply.
package final class DynamicSettings: Sendable {
    private let configuration: BrokerConfiguration
    private let log: Log
    /// Why changed settings could not be used, as it was reported last.
    private let reportedSettings = Lock("")

    init(_ configuration: BrokerConfiguration, log: Log) {
        self.configuration = configuration
        self.log = log
    }

    private var nodeID: Int32 { configuration.nodeID }

    /// The settings as an image has them.
    package func configuration(in image: MetadataImage) -> BrokerConfiguration {
        let layers = image.layers(ofBroker: nodeID, given: configuration.layers.given)
        guard configuration.isChanged(by: layers) else { return configuration }
        do throws(SettingError) {
            return try BrokerConfiguration(layers, clusterID: configuration.clusterID)
        } catch {
            // The dynamic settings were valid when they were set, but the broker has since restarted with others.
            cannotUseChangedSettings(because: error.message)
            return configuration.withSecurity(of: layers)
        }
    }

    /// Reports once that the settings which were changed by requests do not fit those of the start.
    private func cannotUseChangedSettings(because reason: String) {
        let isNew = reportedSettings.withLock { reported in
            defer { reported = reason }
            return reported != reason
        }
        guard isNew else { return }
        log.error(
            "the settings that were changed with strom config set are not in force; correct or delete them",
            ["reason": reason])
    }

    /// Why this broker could not use its own settings after the changes; nil if it could.
    ///
    /// The controller checks each value. Only this broker knows the listeners and logins that they must fit. `security`
    /// is asked about changes of TLS and SASL.
    package func validationError(
        about changes: [ConfigChange], replacingAll: Bool, in image: MetadataImage,
        security: (BrokerConfiguration, _ hasPeers: Bool) -> String?
    ) -> ClusterError? {
        let before = image.layers(ofBroker: nodeID, given: configuration.layers.given)
        guard
            let values = try? BrokerSettings.apply(
                changes, to: replacingAll ? [:] : before.broker, reach: .thisBroker,
                given: before.given)
        else { return nil }
        do throws(SettingError) {
            try CordonedPaths(values[CordonedPaths.setting]).check(
                among: configuration.dataDirectories,
                before: CordonedPaths(before.broker[CordonedPaths.setting]))
        } catch {
            if values[CordonedPaths.setting] != before.broker[CordonedPaths.setting] {
                return .invalidRequest(error.message)
            }
        }
        var layers = before
        layers.broker = values
        let named = Set(changes.map(\.name))
        let set = values.filter { named.contains($0.key) }
        let touched = named.union(before.broker.keys.filter { values[$0] == nil })
        let wanted: BrokerConfiguration
        do throws(SettingError) {
            wanted = try BrokerConfiguration(layers)
        } catch {
            // Settings that already conflict may be repaired one at a time, but no security setting may be added.
            let isRepairing =
                (try? BrokerConfiguration(before)) == nil
                && set.keys.allSatisfy { before.broker[$0] != nil || !SecurityReview.concerns($0) }
            return isRepairing ? nil : .invalidRequest(error.message)
        }
        do throws(SettingError) {
            try SecurityReview(wanted).check(changed: set)
        } catch {
            return .invalidRequest(error.message)
        }
        guard touched.contains(where: SecurityReview.concerns) else { return nil }
        let hasPeers = image.brokers.count > 1 || configuration.quorum.hasOthers(than: nodeID)
        return security(wanted, hasPeers).map(ClusterError.invalidRequest)
    }
}
