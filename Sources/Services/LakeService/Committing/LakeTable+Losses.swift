import ClusterMetadata
import Encoding
import Telemetry

extension LakeTable {
    /// Names the losses of its log that no operator has settled; nil if there are none.
    var unsettledLosses: String? {
        let places: [String] = pointer.positions.enumerated().compactMap { index, position in
            position.lostFrom.map { "partition \(index) from offset \($0)" }
        }
        guard !places.isEmpty else { return nil }
        let rest: String = places.count > 5 ? " and in \(places.count - 5) more" : ""
        return "its log has lost records, and the rows may differ from it in "
            + places.prefix(5).joined(separator: ", ") + rest
    }

    /// The alert for the unsettled losses, or else for the divergence.
    func alert(with divergence: Divergence?) -> NodeAlert? {
        (unsettledLosses ?? divergence?.reason).map { reason in
            NodeAlert(
                .divergedTable, subject: topicName,
                problem: "the table of \(topicName) needs a look: \(reason)",
                advice:
                    "The table keeps its rows and goes on. `\(commandLine("lake verify", topicName))` "
                    + "compares them with the log; `\(commandLine("lake settle", topicName))` ends this alert."
            )
        }
    }
}
