import ClusterBroker
import Configuration
import HttpListener
import Scheduling
import Security
import Syscalls
import Testing

@Suite struct AuthenticationQueueTests {
    @Test func `wrong logins keep their places while they wait, and leave some to other addresses`()
    {
        let capacity = HttpCapacity.small(.threads, failedLoginDelayMs: 3_600_000)
        defer { capacity.stop() }
        let route = HttpRoute(
            of: .registry, below: "/", maxBodyBytes: 0, refusal: { HttpAnswer($0, $1) },
            answer: { $1.send(HttpAnswer(200, "")) })
        let table = RouteTable(
            [route], capacity,
            authenticator: { request, _, _ in
                .pending {
                    request.segments == ["right"]
                        ? .granted(.anonymous, .all) : .refused(status: 401, reason: "")
                }
            })
        let wrong = (0..<5).map { _ in table.send("GET", "/wrong") }
        let isWoken = Monitor(false)
        let right = table.begin("GET", "/right", from: HttpPeer(at: .any4)) {
            isWoken.withLock { $0 = true }
            isWoken.wakeAll()
        }
        let _: Bool? = isWoken.wait(milliseconds: 60_000) { $0 ? true : nil }
        #expect(right.answer()?.status == 200)
        #expect(wrong.map { $0.answer()?.status } == [nil, nil, nil, nil, 503])
        #expect(table.send("GET", "/wrong").answer()?.status == 503)
    }
}
