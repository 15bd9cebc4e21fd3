/// What a node tells its operator: lines of the log, and alerts for `strom cluster status`.
///
/// Each target adds its own messages in an extension.
package struct BrokerLog: Sendable {
    package let log: Log
    package let alerts = NodeAlerts()

    /// How many partitions a message names, and how many messages of a kind come at a time.
    package static let maxLines = 10

    package init(to log: Log) {
        self.log = log
    }

    /// Makes these the only alerts of their kind, and logs the new ones.
    package func keepAlerts(_ found: [NodeAlert], of kind: NodeAlert.Kind) {
        alerts.set(found, of: kind, log: log)
    }
}
