package import ClusterBroker
import Syscalls

extension BrokerCore {
    /// Returns a callback that passes its value to `done`, unless the time is up first and `done` has got `fallback`.
    ///
    /// The time-out is no task, because it must work while all threads that use the store hang.
    package func reply<Value: Sendable>(
        withinMs milliseconds: Int64, orElse fallback: Value,
        _ done: @escaping @Sendable (Value) -> Void
    ) -> @Sendable (Value) -> Void {
        let pending = Lock<(@Sendable (Value) -> Void)?>(done)
        let end = clock().advanced(byMilliseconds: milliseconds)
        let send: @Sendable (Value) -> Void = { value in pending.withLock { $0.take() }?(value) }
        @Sendable func watch(on broker: BrokerCore) {
            guard pending.withLock({ $0 != nil }) else { return }
            guard broker.clock() < end else { return send(fallback) }
            broker.later(withinMs: milliseconds) { [weak broker] in
                if let broker { watch(on: broker) }
            }
        }
        watch(on: self)
        return send
    }
}
