import KafkaProtocol
import Syscalls
import Testing

@testable import Mirroring

@Suite struct SchemaWaitTests {
    private let start = Instant(nanoseconds: 0)

    private func at(_ number: Int64) -> Offset { Offset(rawValue: number) }

    @Test func `records whose schemas are copied need no wait`() {
        var wait = SchemaWait()
        wait.note(at(100), needs: at(3), copied: at(3))
        #expect(wait.described == at(100))
    }

    @Test func `later schemas do not hold back earlier records`() {
        var wait = SchemaWait()
        wait.note(at(100), needs: at(4), copied: at(3))
        wait.note(isHeld: true, at: start)
        wait.note(at(200), needs: at(5), copied: at(3))
        let before = wait.waits(withSchemasBefore: at(3), at: start)
        #expect(before)
        #expect(wait.described == .zero)
        let after = wait.waits(withSchemasBefore: at(4), at: start)
        #expect(!after)
        #expect(wait.described == at(100))
    }

    @Test func `schemas that do not come are overdue until a record passes`() {
        var wait = SchemaWait()
        let later = start.advanced(byMilliseconds: 10_000)
        wait.note(at(100), needs: at(4), copied: at(3))
        wait.note(isHeld: true, at: start)
        wait.note(isHeld: true, at: later)
        #expect(wait.isOverdue(at: later))
        let waits = wait.waits(withSchemasBefore: at(3), at: later)
        #expect(!waits)
        #expect(wait.described == .zero)
        wait.note(isHeld: false, at: later)
        #expect(!wait.isOverdue(at: later))
    }
}
