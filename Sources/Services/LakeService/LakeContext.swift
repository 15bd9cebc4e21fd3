import Bytes
import ClusterBroker
import Configuration
import LogEngine
import Scheduling
import ServiceToolkit
import Spooling
import Syscalls
import Telemetry

/// What the lake gets from its broker: threads, log, memory, disk and random numbers.
struct LakeContext: Sendable {
    let runner: ServiceRunner
    let threadCount: Int
    let log: Log
    let memory: ServiceAccount
    /// The data directory that has the spools.
    let disk: any Disk
    private let generator: Lock<any RandomNumberGenerator & Sendable>

    init(on broker: BrokerCore, _ context: ServiceContext, _ memory: ServiceAccount) {
        self.memory = memory
        threadCount = SettingValues(context.configuration.layers).number("strom.lake.threads")
        log = context.log
        disk = context.files.disk
        generator = Lock(context.random)
        let queue = WorkQueue(
            name: "strom-lake", .background(threads: threadCount),
            execution: context.execution)
        runner = ServiceRunner(on: broker, queue: queue, stopsEarly: true)
    }

    /// Returns an id that no other table, file or spool has.
    func newID() -> Uuid { generator.withLock { Uuid.random(using: &$0) } }

    func newSpool() -> Spool { Spool(on: disk, name: "lake-\(newID().hyphenated).tmp") }
}

/// The memory that one piece of work has entered in the lake's account, until its owner is released.
final class HeldMemory: Sendable {
    private let account: ServiceAccount
    private let entered = Lock(0)

    init(in account: ServiceAccount) { self.account = account }

    deinit { account.enter(-byteCount) }

    var byteCount: Int {
        get { entered.withLock { $0 } }
        set {
            let growth = entered.withLock { entered in
                defer { entered = newValue }
                return newValue - entered
            }
            account.enter(growth)
        }
    }
}
