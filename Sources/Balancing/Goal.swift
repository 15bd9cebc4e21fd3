/// The shares that brokers should have of one thing, and what they have.
///
/// Brokers are numbered from 0. One without a share takes no part.
struct Goal {
    /// In the order in which the planner pursues them.
    enum Kind: Int, CaseIterable {
        case disk, replicas, traffic, leaders

        /// What counts for more where goals conflict.
        fileprivate var weight: Double { [1, 0.1, 4, 0.02][rawValue] }

        /// A distance from the share that is never worth a move: bytes, replicas, bytes a second and leaders.
        fileprivate var floor: Double { [1_048_576, 0.9, 16_384, 0.9][rawValue] }

        /// Whether only a partition's leader has it.
        var isOfLeaders: Bool { self == .traffic || self == .leaders }
    }

    var loads: [Double]
    /// The mean share, or what stands for it where that is tiny.
    let unit: Double
    /// Whether a move was made for it; it is then pursued to half of the tolerance.
    var isEngaged: Bool = false
    /// Each broker's share, as a multiple of the mean.
    private let sizes: [Double]
    private let mean: Double
    /// The excess that is left alone.
    let tolerated: Double
    private let weight: Double

    init(_ kind: Kind, loads: [Double], sizes: [Double], tolerance: Double) {
        let members = sizes.indices.filter { sizes[$0] > 0 }
        let count = Double(max(members.count, 1))
        let meanSize = max(sizes.reduce(0, +) / count, 1)
        self.loads = loads
        self.sizes = sizes.map { $0 / meanSize }
        mean = members.reduce(0) { $0 + loads[$1] } / count
        tolerated = max(mean * tolerance, kind.floor)
        unit = max(mean, kind.floor)
        weight = kind.weight / (unit * unit)
    }

    /// What a broker has beyond its share, as if it had the mean size.
    func excess(of broker: Int) -> Double { loads[broker] / sizes[broker] - mean }

    /// The most that is worth moving between two brokers; nil if they are close to their shares, or to each other.
    ///
    /// More would only make them change places.
    func mostToMove(from: Int, to: Int) -> Double? {
        let (high, low) = (excess(of: from), excess(of: to))
        let limit = isEngaged ? tolerated / 2 : tolerated
        guard high > limit || low < -limit, high - low > limit else { return nil }
        return 0.85 * (high - low) * 2 / (1 / sizes[from] + 1 / sizes[to])
    }

    /// By how much a move lowers the weighted sum of the squares of all excesses that are not small.
    func gain(moving amount: Double, from: Int, to: Int) -> Double {
        guard from != to else { return 0 }
        return penalty(from, 0) - penalty(from, -amount) + penalty(to, 0) - penalty(to, amount)
    }

    /// That sum.
    var totalPenalty: Double { loads.indices.reduce(0) { $0 + penalty($1, 0) } }

    private func penalty(_ broker: Int, _ change: Double) -> Double {
        guard sizes[broker] > 0 else { return 0 }
        let distance = max(abs(excess(of: broker) + change / sizes[broker]) - tolerated / 4, 0)
        return weight * sizes[broker] * distance * distance
    }
}
