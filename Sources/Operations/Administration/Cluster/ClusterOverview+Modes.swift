import Configuration

extension ClusterOverview {
    /// What the nodes run: `0.6.0` if all do, or else `0.5.0 on 1,2; 0.6.0 on 3`.
    package var versions: String {
        let all = nodes.map { $0.version ?? "unknown" }
        let names = Set(all).sorted()
        guard names.count > 1 else { return names.first ?? "unknown" }
        return names.map { name in
            "\(name) on \(zip(nodes, all).filter { $1 == name }.map(\.0.id).commaSeparated)"
        }.joined(separator: "; ")
    }

    /// A reminder for each node that is not active.
    func modes(_ options: String) -> [ClusterProblem] {
        nodes.compactMap { node in
            switch node.mode {
            case .active: return nil
            case .maintenance:
                let line = "strom cluster maintenance \(node.id) --end\(options)"
                return ClusterProblem(
                    node: node.id, sentence: "node \(node.id) is in maintenance",
                    advice: "It leads only what no other node can.",
                    commands: [.init(purpose: "when the work is done", line: line)])
            case .leaving:
                let line = "strom cluster decommission \(node.id)"
                return ClusterProblem(
                    node: node.id, sentence: "node \(node.id) is being decommissioned",
                    advice: "It gets no new partitions.",
                    commands: [
                        .init(purpose: "if the command was interrupted", line: line + options),
                        .init(purpose: "to keep the node", line: "\(line) --cancel\(options)"),
                    ])
            }
        }
    }
}
