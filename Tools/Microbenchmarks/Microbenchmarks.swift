import Syscalls

/// What each step on the way of a record allocates, held against what it may.
///
///     swift run -c release Microbenchmarks [NAME...]
///
/// prints a table, of the steps alone whose names begin so where there are arguments, and ends with 1
/// where one allocates more often than it may.
@main enum Microbenchmarks {
    private static let times = 400

    static func main() throws {
        let directory = "/tmp/strom-microbenchmarks-\(Process.identifier)"
        defer { try? FileSystem.removeTree(directory) }
        // Allocations are counted on all threads, and the crowded broker's loop has timers. So it is started last.
        let groups: [(String) throws -> [Step]] = [
            recordSteps, rowSteps, requestSteps, partitionSteps, trickleSteps, accessSteps,
            groupSteps,
            heartbeatSteps,
            crowdSteps,
        ]
        try tell(heading)
        var exceeded: [String] = []
        let wanted = CommandLine.arguments.dropFirst()
        for (number, steps) in groups.enumerated() {
            try FileSystem.makeDirectories("\(directory)/\(number)")
            for step in try steps("\(directory)/\(number)")
            where wanted.isEmpty || wanted.contains(where: step.name.hasPrefix) {
                let figures = try step.figures(times: times)
                if step.isExceeded(by: figures) { exceeded.append(step.name) }
                try tell(row(of: step, figures))
            }
        }
        guard !exceeded.isEmpty else { return }
        try tell("too many in: \(exceeded.joined(separator: "; "))")
        try? FileSystem.removeTree(directory)
        Process.end(1)
    }

    private static func tell(_ line: String) throws {
        try StandardStream.output.write(line + "\n")
    }

    private static let heading = "allocations  allowed  reads   bytes      ns  step"

    private static func row(of step: Step, _ figures: Figures) -> String {
        let columns = [
            padded(tenths(figures.allocations), to: 11), padded(tenths(step.allowed), to: 7),
            padded(tenths(figures.reads), to: 5), padded("\(Int(figures.bytes))", to: 6),
            padded("\(Int(figures.nanoseconds))", to: 6),
        ]
        let verdict =
            step.isExceeded(by: figures) ? "  TOO MANY; allowed for: \(step.because)" : ""
        return columns.joined(separator: "  ") + "  \(step.name)\(verdict)"
    }

    private static func tenths(_ value: Double) -> String {
        let tenths = Int((value * 10).rounded())
        return "\(tenths / 10).\(tenths % 10)"
    }

    private static func padded(_ text: String, to width: Int) -> String {
        String(repeating: " ", count: max(width - text.utf8.count, 0)) + text
    }
}
