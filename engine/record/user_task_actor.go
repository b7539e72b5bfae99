package record

// DistinctHeader is the header of the user tasks that need different users. Tasks with the same value form one group.
const DistinctHeader = "distinct"

// Actor is a signed-in user. ID is the issuer and subject of the user's token, and is empty for a certificate.
type Actor struct {
	Name, ID string
}

// Fields passes the actor to a codec.
func (a *Actor) Fields(c *Codec) {
	c.String(&a.Name)
	c.String(&a.ID)
}

// IsSame reports whether two actors may be one user. As in maker-checker, they differ only if both their names and their IDs do.
func (a Actor) IsSame(other Actor) bool {
	return a.Name == other.Name || a.ID != "" && a.ID == other.ID
}

// Distinct is the rule of a user task with the [DistinctHeader]. It is fixed when the task is created, so no reassignment changes it.
type Distinct struct {
	// Group is the header's value. It is empty for any other task.
	Group string
	// Users and UserGroups are the model's assignee and candidates.
	Users, UserGroups []string
}

func (d *Distinct) fields(c *Codec) {
	c.String(&d.Group)
	c.Strings(&d.Users)
	c.Strings(&d.UserGroups)
}
