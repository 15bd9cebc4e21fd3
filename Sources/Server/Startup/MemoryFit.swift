import ClusterBroker
import Configuration
import Syscalls
import Telemetry

/// Compares the memory that a broker may take with its services to that of its machine or container.
///
/// The shares are those of docs/reference/sizing.md. Tables, indexes and validation are left out, because they depend on
/// topics that may never be created.
struct MemoryFit {
    /// What the broker takes if all parts reach their limits at once.
    let neededBytes: Int
    private let machineBytes: Int

    /// `ceiling` and `state` are the limits in force; a machine of 0 bytes is unknown.
    init(ceiling: Int, state: Int, services: [AdminService], hasTier: Bool, machine: Int) {
        let mebibyte: Double = 1_048_576
        let requests = Double(ceiling)
        var needed: Double = 20 * mebibyte + requests + Double(state) * 11 / 8
        if hasTier { needed += requests / 8 + 80 * mebibyte }
        if services.contains(where: { $0 != .metrics }) { needed += requests * 2 / 3 }
        if services.contains(.registry) { needed += requests * 5 / 8 + 32 * mebibyte }
        if services.contains(.api) || services.contains(.console) { needed += requests * 3 / 2 }
        neededBytes = Int(min(needed, 1e18))
        machineBytes = machine
    }

    /// Whether the kernel could end the broker before its own limits refuse anything.
    var isTooSmall: Bool { machineBytes > 0 && neededBytes > machineBytes }

    func warn(_ log: Log) {
        guard isTooSmall else { return }
        log.warning(
            "with its services, this broker may take more memory than its machine or container has; lower "
                + "strom.memory.bytes and strom.memory.state.bytes, as docs/reference/sizing.md describes",
            ["neededMiB": "\(neededBytes >> 20)", "memoryMiB": "\(machineBytes >> 20)"])
    }
}

extension MemoryFit {
    /// The fit of a running broker, whose HTTP services count only if it has an admin listener.
    init(of broker: LocalBroker, hasListener: Bool) {
        let settings: BrokerConfiguration = broker.configuration
        let machine: Int = Machine.memory
        let state = Int(clamping: settings.memory.maxStateBytes)
        self.init(
            ceiling: broker.memory.ceiling, state: state < 0 ? machine / 8 : state,
            services: hasListener ? settings.admin.services : [], hasTier: settings.tier != nil,
            machine: machine)
    }
}
