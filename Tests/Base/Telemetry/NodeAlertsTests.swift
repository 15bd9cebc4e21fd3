import Syscalls
import Telemetry
import Testing

struct NodeAlertsTests {
    private final class Owner {}

    private let alerts = NodeAlerts()

    @Test func `stating the problem of a subject tells when the alert begins and ends`() {
        let changes = [nil, "full", "fuller", nil, nil].map { (problem: String?) in
            alerts.set(.disk, subject: "a", problem: problem, advice: "Look.")
        }
        #expect(changes == [false, true, false, true, false])
    }

    @Test func `stating the alerts of a kind replaces those of that kind only`() {
        alerts.raise(alert("other", of: .staleCopy))
        alerts.set([alert("a"), alert("b")], of: .disk)
        alerts.set([alert("b", "worse"), alert("c")], of: .disk)
        #expect(alerts.all(of: .disk) == [alert("b", "worse"), alert("c")])
        #expect(alerts.all(of: .staleCopy).count == 1)
    }

    @Test func `an owner ends only the alerts that it was the last to state`() {
        let (first, second) = (Owner(), Owner())
        alerts.raise(alert("raised"))
        alerts.set([alert("a"), alert("b"), alert("c", of: .staleCopy)], owner: first)
        alerts.set([alert("b")], owner: second)
        alerts.set([], owner: first)
        #expect(alerts.all(of: .disk).map(\.subject) == ["b", "raised"])
        #expect(alerts.all(of: .staleCopy).isEmpty)
        withExtendedLifetime(second) {}
    }

    @Test func `an alert is logged each time it begins, and not while it lasts`() {
        let count = Lock(0)
        let log = Logs(level: "warning") { _ in count.withLock { $0 += 1 } }.log("test")
        for current in [[alert("a")], [alert("a", "worse")], [], [alert("a")]] {
            alerts.set(current, of: .disk, log: log)
        }
        alerts.raise(alert("a"), log: log)
        #expect(count.withLock { $0 } == 2)
    }

    private func alert(
        _ subject: String, _ problem: String = "bad", of kind: NodeAlert.Kind = .disk
    ) -> NodeAlert {
        NodeAlert(kind, subject: subject, problem: problem, advice: "Look.")
    }
}
