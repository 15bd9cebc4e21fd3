import Telemetry
import Testing

@testable import HttpApi

@Suite struct ApiMemoryTests {
    private let memory = ApiMemory(MemoryLedger(ceiling: 64 << 20))

    private func status(taking byteCount: Int) -> Int {
        do { try memory.take(byteCount, beside: 0, waitingMs: 1) } catch { return error.status }
        return 200
    }

    @Test func `one large call passes, and beside it only small ones`() {
        #expect([65 << 20, 60 << 20, 1 << 20, 1000].map(status) == [413, 200, 503, 200])
        memory.giveBack(60 << 20)
        #expect([20 << 20, 20 << 20, 20 << 20].map(status) == [200, 200, 503])
    }
}
