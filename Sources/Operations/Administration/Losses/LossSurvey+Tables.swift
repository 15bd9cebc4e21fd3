import KafkaClient
import KafkaMessages
package import SchemaClient

/// A lake table can have rows that its topic no longer has, so it is a loss of its own.
extension LossSurvey {
    /// Names the subjects only if they are all that is left of a table, since the loss of a table includes them.
    func losses(
        dropping topics: [String], subjects: [String], lakeTables: [String],
        records: (String) -> Int64?
    ) -> [Loss] {
        let own: [Loss] =
            topics.isEmpty
            ? subjects.map { Loss(.schemas(isPermanent: false), of: $0) }
            : topics.map { Loss(.table, of: $0, count: records($0)) }
        return own
            + lakeTables.flatMap { name in
                (try? lake.status(of: name)).map(Self.losses(dropping:))
                    ?? [Loss(.lakeTable(hasHistory: true), of: name)]
            }
    }

    /// A table whose files are not the cluster's is only forgotten.
    static func losses(dropping table: TableReport) -> [Loss] {
        let cause: Loss.Cause = .lakeTable(hasHistory: table.mode == "upsert")
        return table.ownsFiles
            ? [Loss(cause, of: table.name, count: table.rows < 0 ? nil : table.rows)] : []
    }

    func losses(truncating topic: String, records: Int64?) -> [Loss] {
        let tables: [TableReport] = ((try? lake.list()) ?? []).filter {
            $0.topic == topic && $0.state != "dropped"
        }
        return [Loss(.truncation, of: topic, count: records)]
            + tables.map { Loss(.lakeRows, of: $0.name, count: rows($0.name)) }
    }

    private func rows(_ table: String) -> Int64? {
        (try? lake.status(of: table)).flatMap { $0.rows < 0 ? nil : $0.rows }
    }
}

extension Loss {
    /// What the deletion of a subject, or of one version, takes; the registry need not be that of a cluster.
    package init(
        deleting subject: String, only version: Int?, isPermanent: Bool, in registry: RegistryClient
    ) {
        let count: Int?
        do throws(RegistryError) {
            count = try registry.versions(of: subject, deleted: isPermanent).count {
                $0 == version ?? $0
            }
        } catch {
            count = error.isMissing ? 0 : nil
        }
        self.init(.schemas(isPermanent: isPermanent), of: subject, count: count.map(Int64.init))
    }
}
