/// One quantity that the planner evens out, such as disk use, with each broker's load and fair share.
///
/// A broker's *excess* is its load above its share. Its *penalty* grows with the square of the excess, so relieving the
/// worst broker gains the most. Excesses are measured relative to the mean share, which makes bytes and counts
/// comparable.
///
/// Brokers are numbered from 0. A broker without a share, such as one in maintenance, takes no part.
struct Goal {
    /// The quantities; the raw value is the index in ``Planner/goals``.
    enum Kind: Int, CaseIterable {
        case disk, replicas, traffic, leaders

        /// The factor of this goal's penalty, which decides when goals conflict.
        ///
        /// Traffic (4) and disk use (1) are real load, and traffic comes first: being 10 % off in traffic is as bad as
        /// being 20 % off in disk use. The numbers of replicas (0.1) and leaders (0.02) only stand in for load, so they
        /// mostly decide between moves that are otherwise alike. The ranking matters; the exact values are a tuning
        /// choice.
        fileprivate var weight: Double { [1, 0.1, 4, 0.02][rawValue] }

        /// The distance from the share that is too small for a move, however small the share is.
        ///
        /// 1 MiB of disk and 16 KiB/s of traffic keep a nearly idle cluster from chasing noise. For the counts, 0.9 is
        /// just below one: a whole replica too many is worth a move, and the fraction left by an uneven division is
        /// not.
        fileprivate var floor: Double { [1_048_576, 0.9, 16_384, 0.9][rawValue] }

        /// Whether only a partition's leader has it.
        var isOfLeaders: Bool { self == .traffic || self == .leaders }
    }

    var loads: [Double]
    /// The scale of excesses: the mean share, or the floor if that is larger.
    let unit: Double
    /// Whether the plan has a move for this goal.
    ///
    /// The tolerance is then halved, so that the brokers do not end at its edge and cross it again soon.
    var isEngaged: Bool = false
    /// Each broker's share, as a multiple of the mean.
    private let sizes: [Double]
    private let mean: Double
    /// The largest excess that causes no move.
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

    /// Returns a broker's load above its share, scaled to a broker of the mean size; negative if it has less.
    func excess(of broker: Int) -> Double { loads[broker] / sizes[broker] - mean }

    /// Returns the largest amount worth moving between two brokers; nil if they are close to their shares or each
    /// other.
    ///
    /// Moving twice the amount that levels them would only swap their roles. The factor 0.85 stays below that, so each
    /// move narrows the gap by a real margin: the largest one leaves 70 % of it, in the other direction.
    func maxToMove(from: Int, to: Int) -> Double? {
        let high = excess(of: from)
        let low = excess(of: to)
        let limit = isEngaged ? tolerated / 2 : tolerated
        guard high > limit || low < -limit, high - low > limit else { return nil }
        return 0.85 * (high - low) * 2 / (1 / sizes[from] + 1 / sizes[to])
    }

    /// Returns by how much a move lowers this goal's penalty; negative if it raises it.
    func gain(moving amount: Double, from: Int, to: Int) -> Double {
        guard from != to else { return 0 }
        return penalty(from, 0) - penalty(from, -amount) + penalty(to, 0) - penalty(to, amount)
    }

    /// The penalties of all brokers together.
    ///
    /// An excess within a quarter of the tolerance costs nothing, which leaves the other goals room to move.
    var totalPenalty: Double { loads.indices.reduce(0) { $0 + penalty($1, 0) } }

    private func penalty(_ broker: Int, _ change: Double) -> Double {
        guard sizes[broker] > 0 else { return 0 }
        let distance = max(abs(excess(of: broker) + change / sizes[broker]) - tolerated / 4, 0)
        return weight * sizes[broker] * distance * distance
    }
}
