import Syscalls

extension RegistryService {
    /// Blocks until the answer to what `ask` starts is there; nil if none comes in time, or the caller has given up.
    package func awaitAnswer<Answer: Sendable>(
        to ask: (RegistryService, @escaping @Sendable (Answer) -> Void) -> Void,
        unless isAbandoned: () -> Bool
    ) -> Answer? {
        let slot: Monitor<Answer?> = Monitor(nil)
        ask(self) { answer in
            slot.withLock { $0 = answer }
            slot.wakeAll()
        }
        for _ in 0...Self.maxAnswerMs / 100 where !isAbandoned() {
            if let answer = slot.wait(milliseconds: 100, for: { $0 }) { return answer }
        }
        return nil
    }
}
