// Site: named places where the simulator may end a member or cause a rare condition.
//
// QUORATE_CRASH_SITE("wal.after_append") marks a place where the process may die. If the simulator
// decides so, it cuts the member off from its disk, network and clients at this point, and destroys
// the member when the running call returns. So nothing that the code does in between has an effect.
//
// if (QUORATE_SITE("wal.tiny_segment")) marks a place where the simulator may cause a rare but
// legal condition: a limit of one, a full queue, work delayed to the next turn. The code must be
// right whatever the simulator decides.
//
// QUORATE_PLANTED("raft.commit_old_term") is true while a test has switched on the deliberate bug
// of this name, to prove that the bug is noticed. Bugs are planted in a copy of the sources that
// only tests compile (tests/mutants/README.md); in shipped code the macro is not defined.
//
// A name is "room.what" and has one meaning everywhere. In shipped code the sites are constants
// (false or nothing) and cost nothing. Only the second compilation of the rooms asks the oracle of
// its thread: the targets quorate::<name>_sim of quorate_library, with QUORATE_SIMULATED.
//
// Include this file in .cc files only, never in a header.
//
// Thread: an oracle belongs to the thread that set it.
// Source: FoundationDB's BUGGIFY.
#pragma once

#if !defined(QUORATE_SIMULATED)

#define QUORATE_SITE(name) false
#define QUORATE_CRASH_SITE(name) static_cast<void>(0)

#else

#include <cstddef>
#include <string_view>
#include <vector>

namespace quorate::site {

enum class Kind { kBend, kCrash, kPlanted };

struct Place {
  std::string_view name;
  Kind kind;
};

// All places that are linked into this program, known before main. The position of a place is its
// id. Two places with the same name have different ids, but the simulator decides on both together.
inline std::vector<Place>& Places() {
  static std::vector<Place> places;
  return places;
}

class Oracle {
 public:
  virtual ~Oracle() = default;
  // Is called when a place is reached. For kBend and kPlanted, the result says whether the
  // condition applies.
  virtual bool Reached(std::size_t id) = 0;
};

inline thread_local Oracle* oracle = nullptr;  // null: no condition applies

template <std::size_t kSize>
struct Text {
  constexpr Text(const char (&text)[kSize]) {  // NOLINT: a literal becomes a Text
    for (std::size_t i = 0; i < kSize; ++i) bytes[i] = text[i];
  }
  char bytes[kSize] = {};
};

template <Text kName, Kind kKind>
struct Registered {
  static inline const std::size_t id = [] {
    Places().push_back({std::string_view(kName.bytes), kKind});
    return Places().size() - 1;
  }();
};

template <Text kName, Kind kKind>
bool Ask() {
  const std::size_t id = Registered<kName, kKind>::id;
  return oracle != nullptr && oracle->Reached(id);
}

}  // namespace quorate::site

#define QUORATE_SITE(name) (::quorate::site::Ask<name, ::quorate::site::Kind::kBend>())
#define QUORATE_PLANTED(name) (::quorate::site::Ask<name, ::quorate::site::Kind::kPlanted>())
#define QUORATE_CRASH_SITE(name) \
  static_cast<void>(::quorate::site::Ask<name, ::quorate::site::Kind::kCrash>())

#endif
