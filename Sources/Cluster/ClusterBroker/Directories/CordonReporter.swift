import Bytes
import ClusterController
import ClusterMetadata
import Configuration
import Syscalls
import Telemetry

/// Tells the controller and the operator which data directories of this broker are cordoned (KIP-1066).
enum CordonReporter {
    /// Each new image is reported at once; this task repeats what has failed.
    static func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask(everyMs: 1000) { round in
                guard broker.hasJoined else { return }
                report(for: broker, now: round.wallTime)
            }
        ]
    }

    /// A broker that runs alone calls its own controller; in a cluster, the heartbeats carry the report.
    static func report(for broker: BrokerCore, now: Timestamp) {
        guard broker.configuration.roles.isBroker else { return }
        let image: MetadataImage = broker.image
        let cordoned: [HostedDirectory] = broker.storage.directories.filter(\.isCordoned)
        broker.brokerLog.keepAlerts(
            alerts(about: cordoned, in: image, broker.configuration), of: .cordonedDirectory)
        guard image.allowsCordons else { return }
        let ids: [Uuid] = cordoned.map(\.id)
        broker.member.note(cordoned: ids)
        guard broker.member.isIdle, broker.controller.isActive,
            image.brokers[broker.nodeID]?.cordonChange(after: ids) != nil
        else { return }
        // What cannot be written is tried again in the next round.
        _ = try? broker.controller.cordon(ids, of: broker.nodeID, epoch: broker.epoch, now: now)
    }

    /// A reminder of each cordon, and why the setting does not do what it says.
    private static func alerts(
        about cordoned: [HostedDirectory], in image: MetadataImage, _ given: BrokerConfiguration
    ) -> [NodeAlert] {
        let paths: CordonedPaths = image.cordonedPaths(of: given)
        guard !paths.isEmpty else { return [] }
        let name: String = CordonedPaths.setting
        guard image.allowsCordons else {
            return [
                NodeAlert(
                    .cordonedDirectory, subject: name,
                    problem: "\(name) has no effect below metadata.version 4.3-IV0",
                    advice: "`strom cluster upgrade` raises it.")
            ]
        }
        var alerts: [NodeAlert] = cordoned.map { directory in
            NodeAlert(
                .cordonedDirectory, subject: directory.path,
                problem: "the data directory \(directory.path) is cordoned",
                advice: "It gets no new partitions while \(name) names it.")
        }
        do throws(SettingError) {
            try paths.check(among: given.dataDirectories)
        } catch {
            alerts.append(
                NodeAlert(
                    .cordonedDirectory, subject: name, problem: error.message,
                    advice: "Correct the setting, or delete it."))
        }
        return alerts
    }
}
